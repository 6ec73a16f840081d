"""A chat on MQTT with QoS 1 and one callback for each room. Paho reconnects and retransmits by itself."""
import os
import sys

sys.path.insert(0, f"installed/{os.environ['VERSION']}")
import paho.mqtt.client as mqtt
import tutti


def connect(login):
    client = mqtt.Client()
    # An error in a callback is only logged. Version 1.5.0 has no such switch, and does that for `on_message`.
    client.suppress_exceptions = True
    client.reconnect_delay_set(1, 4)
    client.on_disconnect = lambda _client, _data, code: login.lost(f"disconnected with code {code}")
    client.connect_async("broker", keepalive=20)
    return client


def send(client, message):
    client.publish(message.room, message.text, qos=1).wait_for_publish()


def receive(client, subscription):
    def on_message(_client, _data, message):
        subscription.deliver(message.payload.decode())

    client.message_callback_add(subscription.room, on_message)
    client.on_connect = lambda *_: client.subscribe(subscription.room, qos=1)
    client.on_subscribe = lambda *_: subscription.subscribed()
    client.loop_start()
    subscription.closed.wait()


tutti.run_client(connect=connect, send=send, receive=receive, close=mqtt.Client.disconnect, reconnect=False)
