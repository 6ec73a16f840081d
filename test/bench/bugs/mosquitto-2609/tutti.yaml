programs:
  broker:
    exec: exec installed/$VERSION/sbin/mosquitto -c mosquitto.conf
    files: { /data/: "" }
    restart: 1s
    env: { VERSION: buggy }
  client: { run: ./client.mjs, role: client, count: 2, after: [broker] }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
chaos: [network, disconnects, deploys, clocks]
