"""Sends an order and receives it, over AMQP 1.0."""

import os

from proton import Message
from proton.utils import BlockingConnection

connection = BlockingConnection(os.environ.get("AMQP_URL", "amqp://127.0.0.1:5672"), timeout=30)
try:
    # Messages are not durable by default. send() returns once the broker has accepted this one.
    sender = connection.create_sender("orders")
    sender.send(Message(body="two horses", durable=True, properties={"region": "north"}))

    receiver = connection.create_receiver("orders")
    order = receiver.receive()
    print(f"received in Python: {order.body} for {order.properties['region']}")
    receiver.accept()
finally:
    connection.close()
