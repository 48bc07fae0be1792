# A scheduler on RocksDB and two executors. From this folder, after `mvn package`:
#     docker compose up --build
# It has no login (see docs/security.md), so ports are published on loopback only. Put tables into ./data.
# COPY can always write to /output, a volume that all three share: docker compose cp scheduler:/output .
# It can write to /data when the containers' user may write to ./data: setfacl -m u:10001:rwx data
name: mangonel

x-server: &server
  image: mangonel
  init: true
  restart: unless-stopped
  read_only: true
  # Libraries are unpacked there: exec.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ulimits:
    nofile: 65536
    core: 0

x-probe: &probe
  # Bash is in the image, curl is not.
  test:
    - CMD
    - bash
    - -c
    - >-
      exec 3<>/dev/tcp/127.0.0.1/8080;
      printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3;
      read -r -t 3 line <&3; [[ $$line == *' 200 '* ]]
  interval: 5s
  timeout: 4s
  retries: 6
  start_period: 30s

x-executor: &executor
  <<: *server
  command:
    - executor
    - --bind=0.0.0.0
    - --insecure
    - --schedulers=scheduler:32010
    - --port=32011
    - --http-port=8080
    - --work-dir=/var/lib/mangonel/work
    - --memory=2GB
    - --data-dirs=/data,/output
  # Running tasks may end: 30 s of draining, and what closing takes.
  stop_grace_period: 45s

services:
  scheduler:
    <<: *server
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    command:
      - scheduler
      - --bind=0.0.0.0
      - --insecure
      - --state=rocksdb:/var/lib/mangonel/state
      - --data-dirs=/data,/output
    ports: ["127.0.0.1:32010:32010", "127.0.0.1:8080:8080"]
    volumes: ["scheduler:/var/lib/mangonel", "./data:/data", "output:/output"]
    # Ready means that executors are there, too: /healthz is whether to restart it.
    healthcheck: *probe
    stop_grace_period: 20s

  executor-1:
    <<: *executor
    volumes: ["executor-1:/var/lib/mangonel", "./data:/data", "output:/output"]
    healthcheck: *probe
    depends_on: [scheduler]

  executor-2:
    <<: *executor
    volumes: ["executor-2:/var/lib/mangonel", "./data:/data", "output:/output"]
    healthcheck: *probe
    depends_on: [scheduler]

volumes:
  output:
  scheduler:
  executor-1:
  executor-2:
