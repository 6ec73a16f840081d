"""One user of an HTTP service. Adapt the two requests. tutti provides the module `tutti`; its reference is
node_modules/tutti/src/clients/user/tutti.py."""
import json
import os
import time
from urllib.request import Request, urlopen

import tutti


def call(path, body=None):
    """A POST with a body, or else a GET. An error status raises an exception."""
    data = None if body is None else json.dumps(body).encode()
    with urlopen(Request(os.environ["SERVER"] + path, data, {"Content-Type": "application/json"}), timeout=5) as response:
        return response.read()


def send(_connection, message):
    """Returning acknowledges the message. Send its text unchanged."""
    call(f"/rooms/{message.room}/messages", {"text": message.text})


def receive(_connection, subscription):
    """Yields each text with its cursor, from the oldest message on."""
    after = subscription.after or 0
    while True:
        for message in json.loads(call(f"/rooms/{subscription.room}/messages?after={after}")) or []:
            after = message["id"]
            yield message["text"], after
        time.sleep(0.5)


tutti.run_client(send=send, receive=receive)
