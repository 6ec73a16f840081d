programs:
  broker:
    exec: exec installed/$VERSION/sbin/mosquitto -c mosquitto.conf
    files: { /data/: "" }
    restart: 1s
    env: { VERSION: buggy }
  client: { run: ./client.mjs, role: client, count: 2, after: [broker] }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
operations:
  - { at: 500ms, client: c1, broadcast: general }
  - { at: 20s, client: c1, broadcast: general, count: 3, every: 1s }
faults:
  - { at: 1s, disconnect: c2, for: 2m }
