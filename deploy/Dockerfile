# From the root of a checkout, after `mvn package`:
#     docker build -f deploy/Dockerfile -t mangonel .
# The same image is a scheduler, an executor or a client: its arguments are those of ./mangonel.
FROM eclipse-temurin:25-jre

RUN groupadd --system --gid 10001 mangonel \
 && useradd --system --uid 10001 --gid mangonel --home-dir /var/lib/mangonel --shell /usr/sbin/nologin mangonel \
 && mkdir -p /opt/mangonel /var/lib/mangonel /data /output \
 && chown mangonel:mangonel /var/lib/mangonel /data /output

# Each new container would make its own start-up archive, within the memory that is meant for its server.
ENV MANGONEL_ARCHIVE=off

# The archive is named exactly, because engine/target may also hold those of earlier versions.
ARG VERSION=0.1.0
ADD engine/target/mangonel-${VERSION}.tar.gz /opt/mangonel/
RUN ln -s /opt/mangonel/mangonel-${VERSION}/bin/mangonel /usr/local/bin/mangonel \
 && mangonel --version

USER mangonel
WORKDIR /var/lib/mangonel
VOLUME /var/lib/mangonel
# Flight SQL and the talk of the processes; the page, REST, health and metrics.
EXPOSE 32010 8080
# Logs go to standard error, and to files that are bounded.
ENV MANGONEL_DIR=/var/lib/mangonel MANGONEL_LOG_FORMAT=json
ENTRYPOINT ["mangonel"]
CMD ["standalone", "--bind", "0.0.0.0", "--insecure", "--data-dirs", "/data"]
