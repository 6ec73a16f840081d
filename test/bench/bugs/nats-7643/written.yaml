programs:
  server: { exec: exec installed/$VERSION/nats-server -c nats.conf, restart: 1s, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
topology: { rooms: [general] }
workload: { broadcasts: 6, every: 1s, senders: [c1] }
heal: { within: 20s }
faults:
  - { at: 1500ms, crash: c2, restart: 1s }
