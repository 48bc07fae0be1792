name: mangonel-metabase

services:
  mangonel:
    image: mangonel
    build:
      context: ../..
      dockerfile: deploy/Dockerfile
    init: true
    command:
      - standalone
      - --bind=0.0.0.0
      - --insecure
      - --pg-port=5432
      - --dir=/var/lib/mangonel
      - --data-dirs=/data
    # There is no login, so the ports are published on loopback only.
    ports: ["127.0.0.1:5432:5432", "127.0.0.1:8080:8080"]
    volumes: ["mangonel:/var/lib/mangonel", "./data:/data:ro"]

  metabase:
    image: metabase/metabase
    environment:
      MB_DB_FILE: /metabase-data/metabase.db
      MB_ANON_TRACKING_ENABLED: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["metabase:/metabase-data"]
    depends_on: [mangonel]

volumes:
  mangonel:
  metabase:
