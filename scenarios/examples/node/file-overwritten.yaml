# yaml-language-server: $schema=../../scenario.schema.json
summary: A chat overwrites its JSON file with each message. After a power loss the file is torn, and the server does not start.
programs:
  server: { run: ./saved-chat/overwrite.mjs }
  client: { run: ./saved-chat/client.mjs, role: client, count: 2 }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 50ms..150ms }
faults:
  - { every: 500ms..1s, power-loss: server, restart: 100ms..300ms }
heal: { within: 5s }
expect: { violated: [contract, lost] }
