"""A chat on MQTT with QoS 1 and persistent sessions. Paho queues messages, reconnects and retransmits by itself."""
import json
import os
import socket
import sys
import threading

sys.path.insert(0, f"installed/{os.environ['VERSION']}")
import paho.mqtt.client as mqtt

reports = open("/dev/tutti", "w")
lock = threading.Lock()


def report(**fields):
    with lock:
        reports.write(json.dumps(fields) + "\n")
        reports.flush()


def on_message(_client, _data, message):
    text = message.payload.decode()
    # The broker's echo acknowledges a message.
    if text in unacknowledged:
        unacknowledged.remove(text)
        report(type="acknowledged", text=text)
    report(type="delivered", room="general", text=text)


unacknowledged = set()
client = mqtt.Client(socket.gethostname(), clean_session=False, protocol=mqtt.MQTTv311)
client.on_connect = lambda *_: client.subscribe("general", 1)
client.on_subscribe = lambda *_: report(type="subscribed", room="general")
client.on_message = on_message
client.connect("broker", keepalive=5)
client.loop_start()

report(type="listens", kind="broadcast")
for line in open("/dev/tutti"):
    text = json.loads(line)["text"]
    unacknowledged.add(text)
    client.publish("general", bytearray(text.encode()), 1)
