programs:
  broker: { exec: exec mosquitto -c mosquitto.conf, restart: 1s }
  client:
    exec: exec /usr/bin/python3 client.py
    role: client
    count: 2
    after: [broker]
    restart: 1s
    env: { VERSION: buggy }
topology: { rooms: [general] }
guarantees: { to: connected, delivery: at-least-once, order: none, persisted: false }
chaos: everything
