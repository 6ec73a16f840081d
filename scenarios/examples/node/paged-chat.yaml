# yaml-language-server: $schema=../../scenario.schema.json
summary: A client shows its own messages at once and loads the newest page first, and its list is always in order.
programs:
  server: { run: ./paged-chat/server.mjs, restart: 200ms }
  client: { run: ./paged-chat/client.mjs, role: client, count: 3, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }
faults:
  - { at: 500ms, disconnect: c2, for: 1s }
  - { at: 2s, crash: c3, restart: 200ms }
  - { at: 2500ms, power-loss: server, restart: 200ms }
