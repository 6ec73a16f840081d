# yaml-language-server: $schema=../../scenario.schema.json
summary: The next version of a chat saves its file in a safer way. It takes over the messages, and survives a power loss.
programs:
  server:
    run: ./saved-chat/overwrite.mjs
    upgrade: { run: ./saved-chat/replace.mjs }
  client: { run: ./saved-chat/client.mjs, role: client, count: 2 }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }
faults:
  - { at: 1s, upgrade: server, restart: 100ms }
  - { at: 2500ms, power-loss: server, restart: 100ms }
