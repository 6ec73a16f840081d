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
chaos: [network, disconnects, deploys, clocks]
