"""A chat that PySyncObj replicates on three servers. A connection has one request and one reply, as lines of JSON."""
import json
import os
import socket
import socketserver
import sys

sys.path.insert(0, f"installed/{os.environ['VERSION']}")
from pysyncobj import SyncObj, SyncObjConf, replicated


class Chat(SyncObj):
    def __init__(self):
        own = f"{socket.gethostname()}:4321"
        others = [address for address in ("server1:4321", "server2:4321", "server3:4321") if address != own]
        super().__init__(own, others, SyncObjConf(journalFile="/data/journal", fullDumpFile="/data/dump"))
        self.ids = set()
        self.texts = []

    @replicated
    def add(self, id, text):
        if id not in self.ids:
            self.ids.add(id)
            self.texts.append(text)


class Handler(socketserver.StreamRequestHandler):
    timeout = 5

    def handle(self):
        request = json.loads(self.rfile.readline())
        if "text" in request:
            reply = chat.add(request["id"], request["text"], sync=True, timeout=2)
        else:
            reply = chat.texts[request["after"]:][:100]
        self.wfile.write(json.dumps(reply).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True


chat = Chat()
Server(("", 3000), Handler).serve_forever()
