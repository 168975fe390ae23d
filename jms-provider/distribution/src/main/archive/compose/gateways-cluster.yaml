# Adds AMQP 1.0 and STOMP to the three nodes: docker compose -f compose-cluster.yaml -f gateways-cluster.yaml up --build --wait
# Only the leader accepts clients, so they list all three ports.
services:
  epona-0:
    environment: &gateways
      EPONA_AMQP_PORT: "5672"
      EPONA_STOMP_PORT: "61613"
    ports:
      - 127.0.0.1:5672:5672
      - 127.0.0.1:61613:61613
  epona-1:
    environment: *gateways
    ports:
      - 127.0.0.1:5682:5672
      - 127.0.0.1:61623:61613
  epona-2:
    environment: *gateways
    ports:
      - 127.0.0.1:5692:5672
      - 127.0.0.1:61633:61613
