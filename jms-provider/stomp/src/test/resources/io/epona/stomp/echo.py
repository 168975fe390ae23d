"""Rejects the first request once, then echoes each request and acknowledges it in one transaction."""
import queue
import ssl
import sys

import stomp

port, requests, version, login, passcode, trust = sys.argv[1:]
frames = queue.Queue()


class Listener(stomp.ConnectionListener):
    def on_message(self, frame):
        frames.put(frame)

    def on_error(self, frame):
        print(frame.headers, flush=True)


connect = stomp.Connection12 if version == "1.2" else stomp.Connection11
connection = connect([("127.0.0.1", int(port))], heartbeats=(10000, 10000), auto_decode=False)
connection.set_listener("", Listener())
# With TLS 1.3, stomp.py hangs in about 1 % of its logins, whatever the server.
stomp.transport.DEFAULT_SSL_VERSION = ssl.PROTOCOL_TLSv1_2
connection.set_ssl([("127.0.0.1", int(port))], ca_certs=trust)
connection.connect(login, passcode, wait=True)
connection.subscribe(requests, id="0", ack="client-individual", headers={"prefetch-count": 1})


def ack_id(frame):
    return [frame.headers["ack"]] if version == "1.2" else [frame.headers["message-id"], "0"]


connection.nack(*ack_id(frames.get()))
while True:
    request = frames.get()
    headers = request.headers
    transaction = connection.begin()
    connection.send(
        headers["reply-to"],
        request.body,
        content_type=None if "content-length" in headers else "text/plain",
        headers={"correlation-id": headers["correlation-id"], "attempts": headers["JMSXDeliveryCount"]},
        transaction=transaction,
    )
    connection.ack(*ack_id(request), transaction=transaction)
    connection.commit(transaction)
