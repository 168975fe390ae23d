# A primary and its standby: docker compose -f compose-standby.yaml up --build --wait
# Clients on this machine connect to epona://127.0.0.1:7667,127.0.0.1:7677, and other services of this file to epona://epona-a,epona-b.
# They have no users and no TLS, so their client ports are published on loopback only, and their site ports not at all.
name: epona-standby

services:
  epona-a: &broker
    build:
      context: ..
      dockerfile: Containerfile
    environment:
      EPONA_ANONYMOUS: "true"
      EPONA_JAVA_OPTS: -XX:MaxRAMPercentage=40
      EPONA_SITE_PARTNER: epona-b:7666
    ports:
      - 127.0.0.1:7667:7667
    volumes:
      - data-a:/var/lib/epona
    # Netty unpacks its native library here.
    tmpfs:
      - /tmp:exec
    mem_limit: 2g
    restart: unless-stopped
    # A graceful shutdown waits for the final fsync.
    stop_grace_period: 2m
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  # Starts as the standby. After a switchover, the volumes record the roles.
  epona-b:
    <<: *broker
    environment:
      EPONA_ANONYMOUS: "true"
      EPONA_JAVA_OPTS: -XX:MaxRAMPercentage=40
      EPONA_SITE_PARTNER: epona-a:7666
      EPONA_SITE_STANDBY: "true"
    ports: [127.0.0.1:7677:7667]
    volumes: [data-b:/var/lib/epona]

volumes:
  data-a:
  data-b:
