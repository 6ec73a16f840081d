"""Stands for one person."""
import json
import socket
import time

import tutti


def call(**request):
    with socket.create_connection(("server", 3000), timeout=2) as server:
        server.sendall(json.dumps(request).encode() + b"\n")
        return json.load(server.makefile())


def receive(_connection, subscription):
    latest = subscription.after or 0
    while True:
        for latest, text in call(after=latest):
            yield text, latest
        time.sleep(0.5)


tutti.run_client(send=lambda _connection, message: call(say=message.text), receive=receive, retry=True)
