programs:
  nats: { exec: exec installed/$VERSION/nats-server -c nats.conf, restart: 1s, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [nats] }
topology: { rooms: [general] }
workload: { broadcasts: 4, every: 500ms }
heal: { within: 20s }
faults:
  - { at: 1200ms, power-loss: nats, restart: 500ms }
