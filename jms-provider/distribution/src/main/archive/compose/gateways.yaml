# Adds AMQP 1.0 and STOMP to the single broker: docker compose -f compose.yaml -f gateways.yaml up --build --wait
services:
  epona:
    environment:
      EPONA_AMQP_PORT: "5672"
      EPONA_STOMP_PORT: "61613"
    ports:
      - 127.0.0.1:5672:5672
      - 127.0.0.1:61613:61613
