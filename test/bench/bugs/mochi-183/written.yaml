programs:
  broker: { exec: exec installed/$VERSION, restart: 1s, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [broker] }
topology: { rooms: [general] }
guarantees: { to: connected, order: per-sender }
heal: { within: 30s }
workload: { senders: [c1], broadcasts: 6, every: 1s }
faults:
  # The broker still has the old connection when c2 connects again.
  - { at: 1500ms, reset: { from: broker, to: c2 } }
