# yaml-language-server: $schema=../../scenario.schema.json
summary: A chat with accounts and its own SDK. Edits, deletions and a removal reach each device, whatever fails.
programs:
  # With `env: { BUG: catch-up }`, a message that is deleted while a device is away stays on that device.
  server: { run: ./team-chat/server.mjs, restart: 200ms }
  client: { run: ./team-chat/client.mjs, role: client, count: 3, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }
operations:
  - { at: 0s, client: c1, broadcast: general, name: typo }
  - { at: 0s, client: c1, broadcast: general, name: secret }
  - { at: 700ms, client: c1, edit: typo }
  - { at: 800ms, client: c1, delete: secret }
  - { at: 2400ms, client: c1, kick: c3, room: general }
faults:
  - { at: 500ms, disconnect: c2, for: 1s }
  - { at: 2s, crash: c3, restart: 200ms }
  - { at: 2500ms, power-loss: server, restart: 200ms }
