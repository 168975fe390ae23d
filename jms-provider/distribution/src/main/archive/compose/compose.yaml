# A single broker: docker compose up --build --wait
# Clients on this machine connect to epona://127.0.0.1:7667, and other services of this file to epona://epona:7667.
# It has no users and no TLS, so its port is published on loopback only.
# For 2 to 4 shards, add --profile shards-N before "up". Clients on this machine then need this line in /etc/hosts:
# 127.0.0.1 epona-shard1 epona-shard2 epona-shard3
# Podman must not copy that line into the containers: set base_hosts_file = "none" in its containers.conf.
name: epona

services:
  epona: &broker
    build:
      context: ..
      dockerfile: Containerfile
    environment:
      EPONA_ANONYMOUS: "true"
      EPONA_JAVA_OPTS: -XX:MaxRAMPercentage=40
    ports:
      - 127.0.0.1:7667:7667
    volumes:
      - data:/var/lib/epona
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

  epona-shard1:
    <<: *broker
    profiles: [shards-2, shards-3, shards-4]
    environment: &shard
      EPONA_ANONYMOUS: "true"
      EPONA_JAVA_OPTS: -XX:MaxRAMPercentage=40
      EPONA_SHARD_REQUIRED: "true"
    command: [run, --host=0.0.0.0, --port=7677]
    ports: [127.0.0.1:7677:7677]
    volumes: [data-shard1:/var/lib/epona]
  epona-shard2:
    <<: *broker
    profiles: [shards-3, shards-4]
    environment: *shard
    command: [run, --host=0.0.0.0, --port=7687]
    ports: [127.0.0.1:7687:7687]
    volumes: [data-shard2:/var/lib/epona]
  epona-shard3:
    <<: *broker
    profiles: [shards-4]
    environment: *shard
    command: [run, --host=0.0.0.0, --port=7697]
    ports: [127.0.0.1:7697:7697]
    volumes: [data-shard3:/var/lib/epona]
  # Joins the shards. It keeps running afterwards, because --wait takes an exit for a failure.
  join-2: &join
    <<: *broker
    profiles: [shards-2]
    entrypoint: [sh, -c, 'until sh /opt/epona/lib/join-shards.sh "$$@"; do sleep 2; done; touch /tmp/joined; exec sleep infinity', join]
    command:
      - epona://epona-shard1:7677
    environment:
      EPONA_URL: epona://epona:7667
      MANAGED_SHARDS: epona://epona-shard*
    healthcheck:
      test: [CMD, test, -e, /tmp/joined]
      interval: 2s
      start_period: 5m
    init: true
    ports: []
    volumes: []
  join-3:
    <<: *join
    profiles: [shards-3]
    command:
      - epona://epona-shard1:7677
      - epona://epona-shard2:7687
  join-4:
    <<: *join
    profiles: [shards-4]
    command:
      - epona://epona-shard1:7677
      - epona://epona-shard2:7687
      - epona://epona-shard3:7697

volumes:
  data:
  data-shard1:
  data-shard2:
  data-shard3:
