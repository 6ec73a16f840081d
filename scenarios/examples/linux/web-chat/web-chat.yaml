# yaml-language-server: $schema=../../../scenario.schema.json
summary: Two users chat in Chromium. Their screens show each message, edit and deletion, whatever fails.
programs:
  # With `env: { BUG: reconnect }`, a page never shows what was sent while it was offline.
  server: { run: ./server.mjs, restart: 200ms }
  client: { exec: node user.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 12, every: 500ms }
operations:
  - { at: 0s, client: c1, broadcast: general, name: typo }
  - { at: 0s, client: c1, broadcast: general, name: secret }
  - { at: 1500ms, client: c1, broadcast: general }
  - { at: 4s, client: c1, edit: typo }
  - { at: 4500ms, client: c1, delete: secret }
faults:
  - { at: 1s, disconnect: c2, for: 1s }
  - { at: 5s, power-loss: server, restart: 200ms }
