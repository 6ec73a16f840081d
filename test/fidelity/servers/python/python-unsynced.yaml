name: python-unsynced
summary: A Python server with a child process does not sync, so a power loss takes acknowledged messages.
programs:
  server: { exec: python3 server.py, env: { SYNC: "false" } }
  client: { run: ../line-client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 150ms }
faults:
  - { every: 1500ms..2800ms, until: 2900ms, power-loss: server, restart: 200ms }
heal: { within: 3s }
expect: lost
