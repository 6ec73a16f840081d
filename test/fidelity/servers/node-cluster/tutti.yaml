name: node-cluster
summary: A Node server with two worker processes keeps every acknowledged message through crashes and power losses.
programs:
  server: { exec: node server.mjs }
  client: { run: ../line-client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 150ms }
faults:
  - { every: 1s..3s, crash: server, restart: 200ms }
  - { every: 1s..2500ms, power-loss: server, restart: 200ms }
