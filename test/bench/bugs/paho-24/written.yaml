programs:
  broker:
    exec: exec mosquitto -c mosquitto.conf
    files: { /data/: "" }
    restart: 1s
  client:
    exec: exec /usr/bin/python3 client.py
    role: client
    count: 2
    after: [broker]
    restart: 1s
    env: { VERSION: buggy }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
heal: { within: 60s }
operations:
  - { at: 500ms, client: c1, broadcast: general }
  # Paho has at most 20 messages in flight.
  - { at: 2s, client: c1, broadcast: general, count: 30, every: 50ms }
faults:
  - { at: 1s, disconnect: c1, for: 4s }
