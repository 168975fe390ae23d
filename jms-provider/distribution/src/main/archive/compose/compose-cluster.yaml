# Three nodes on one machine, for trying out failover: docker compose -f compose-cluster.yaml up --build --wait
# Clients on this machine connect to epona://127.0.0.1:7667,127.0.0.1:7677,127.0.0.1:7687, and other services of this file to
# epona://epona-0,epona-1,epona-2. It has no users and no TLS, so its ports are published on loopback only.
# For 2 or 3 shards of three nodes each, add --profile shards-N before "up". Only services of this file can reach them all.
name: epona-cluster

# No depends_on: a node becomes healthy only together with the others.
x-node: &node
  build:
    context: ..
    dockerfile: Containerfile
  environment:
    EPONA_CLUSTER_MEMBERS: epona-0:7670,epona-1:7670,epona-2:7670
    EPONA_ANONYMOUS: "true"
    EPONA_JAVA_OPTS: -XX:MaxRAMPercentage=40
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

services:
  epona-0:
    <<: *node
    hostname: epona-0
    command: [run, --host=0.0.0.0, --cluster-node=0]
    ports:
      - 127.0.0.1:7667:7667
    volumes:
      - data-0:/var/lib/epona
  epona-1:
    <<: *node
    hostname: epona-1
    command: [run, --host=0.0.0.0, --cluster-node=1]
    ports:
      - 127.0.0.1:7677:7667
    volumes:
      - data-1:/var/lib/epona
  epona-2:
    <<: *node
    hostname: epona-2
    command: [run, --host=0.0.0.0, --cluster-node=2]
    ports:
      - 127.0.0.1:7687:7667
    volumes:
      - data-2:/var/lib/epona

  epona-shard1-0: &shard1
    <<: *node
    profiles: [shards-2, shards-3]
    environment:
      EPONA_CLUSTER_MEMBERS: epona-shard1-0:7670,epona-shard1-1:7670,epona-shard1-2:7670
      EPONA_ANONYMOUS: "true"
      EPONA_JAVA_OPTS: -XX:MaxRAMPercentage=40
      EPONA_SHARD_REQUIRED: "true"
    hostname: epona-shard1-0
    command: [run, --host=0.0.0.0, --cluster-node=0]
    volumes: [data-shard1-0:/var/lib/epona]
  epona-shard1-1:
    <<: *shard1
    hostname: epona-shard1-1
    command: [run, --host=0.0.0.0, --cluster-node=1]
    volumes: [data-shard1-1:/var/lib/epona]
  epona-shard1-2:
    <<: *shard1
    hostname: epona-shard1-2
    command: [run, --host=0.0.0.0, --cluster-node=2]
    volumes: [data-shard1-2:/var/lib/epona]
  epona-shard2-0: &shard2
    <<: *node
    profiles: [shards-3]
    environment:
      EPONA_CLUSTER_MEMBERS: epona-shard2-0:7670,epona-shard2-1:7670,epona-shard2-2:7670
      EPONA_ANONYMOUS: "true"
      EPONA_JAVA_OPTS: -XX:MaxRAMPercentage=40
      EPONA_SHARD_REQUIRED: "true"
    hostname: epona-shard2-0
    command: [run, --host=0.0.0.0, --cluster-node=0]
    volumes: [data-shard2-0:/var/lib/epona]
  epona-shard2-1:
    <<: *shard2
    hostname: epona-shard2-1
    command: [run, --host=0.0.0.0, --cluster-node=1]
    volumes: [data-shard2-1:/var/lib/epona]
  epona-shard2-2:
    <<: *shard2
    hostname: epona-shard2-2
    command: [run, --host=0.0.0.0, --cluster-node=2]
    volumes: [data-shard2-2:/var/lib/epona]
  # Joins the shards. It keeps running afterwards, because --wait takes an exit for a failure.
  join-2: &join
    <<: *node
    profiles: [shards-2]
    entrypoint: [sh, -c, 'until sh /opt/epona/lib/join-shards.sh "$$@"; do sleep 2; done; touch /tmp/joined; exec sleep infinity', join]
    command:
      - epona://epona-shard1-0:7667,epona-shard1-1:7667,epona-shard1-2:7667
    environment:
      EPONA_URL: epona://epona-0:7667,epona-1:7667,epona-2:7667
      MANAGED_SHARDS: epona://epona-shard*
    healthcheck:
      test: [CMD, test, -e, /tmp/joined]
      interval: 2s
      start_period: 5m
    init: true
  join-3:
    <<: *join
    profiles: [shards-3]
    command:
      - epona://epona-shard1-0:7667,epona-shard1-1:7667,epona-shard1-2:7667
      - epona://epona-shard2-0:7667,epona-shard2-1:7667,epona-shard2-2:7667

volumes:
  data-0:
  data-1:
  data-2:
  data-shard1-0:
  data-shard1-1:
  data-shard1-2:
  data-shard2-0:
  data-shard2-1:
  data-shard2-2:
