"""Sends an order and receives it, over STOMP 1.2."""

import os
import queue
import sys
from urllib.parse import unquote, urlparse

import stomp

frames = queue.Queue()


class Listener(stomp.ConnectionListener):
    def on_message(self, frame):
        frames.put(frame)

    on_receipt = on_error = on_message


def next_frame():
    frame = frames.get(timeout=30)
    if frame.cmd == "ERROR":
        sys.exit(frame.body)
    return frame


url = urlparse(os.environ.get("STOMP_URL", "tcp://127.0.0.1:61613"))
connection = stomp.Connection12([(url.hostname, url.port)])
connection.set_listener("", Listener())
connection.connect(url.username and unquote(url.username), url.password and unquote(url.password), wait=True)

# The receipt says that the message is durable.
connection.send("/queue/orders", "two horses", content_type="text/plain", region="north", receipt="sent")
next_frame()

connection.subscribe("/queue/orders", id="0", ack="client-individual")
order = next_frame()
print(f"received over STOMP: {order.body} for {order.headers['region']}")
connection.ack(order.headers["ack"], receipt="acknowledged")
while next_frame().cmd != "RECEIPT":
    pass  # Further orders return to the queue.
connection.disconnect()
