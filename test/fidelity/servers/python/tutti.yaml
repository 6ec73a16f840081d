name: python
summary: A Python server with a child process keeps every acknowledged message through crashes and power losses.
programs:
  server: { exec: python3 server.py, env: { SYNC: "true" } }
  client: { run: ../line-client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 150ms }
faults:
  - { every: 600ms..1100ms, until: 1150ms, crash: server, restart: 200ms }
  - { every: 1500ms..2800ms, until: 2900ms, power-loss: server, restart: 200ms }
