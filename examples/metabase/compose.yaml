name: mangonel-metabase

services:
  mangonel:
    build:
      context: ../..
      dockerfile: deploy/Dockerfile
    init: true
    command:
      - standalone
      - --bind=0.0.0.0
      - --insecure
      - --pg-port=5432
      - --data-dirs=/data
    # There is no login, so the ports are published on loopback only.
    ports: ["127.0.0.1:5432:5432", "127.0.0.1:8080:8080"]
    volumes: ["mangonel:/var/lib/mangonel", "./data:/data:ro"]
    healthcheck:
      # The image has bash, but no curl.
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
      start_period: 60s

  metabase:
    image: metabase/metabase
    environment:
      MB_DB_FILE: /metabase-data/metabase.db
      MB_ANON_TRACKING_ENABLED: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["metabase:/metabase-data"]
    depends_on:
      mangonel: {condition: service_healthy}

volumes:
  mangonel:
  metabase:
