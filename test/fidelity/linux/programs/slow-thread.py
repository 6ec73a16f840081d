"""Prints the milliseconds of each system call: before a request, until its answer, and after the answer."""
import os
import socket
import sys
import time


def time_calls(count):
    durations = []
    for _ in range(count):
        start = time.monotonic()
        os.stat("/")
        durations.append(round((time.monotonic() - start) * 1000))
    return durations


listener = socket.create_server(("127.0.0.1", 3000))
client = socket.create_connection(("127.0.0.1", 3000))
server = listener.accept()[0]
time.sleep(2)
client.send(b"request")
before = time_calls(2)
server.recv(99)
during = time_calls(int(sys.argv[1]))
server.send(b"answer")
print([before, during, time_calls(2)])
