# yaml-language-server: $schema=../../scenario.schema.json
seed: 4
summary: A chat writes a new JSON file with each message, syncs it, and renames it. No power loss takes a message.
programs:
  server: { run: ./saved-chat/replace.mjs }
  client: { run: ./saved-chat/client.mjs, role: client, count: 2 }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 50ms..150ms }
faults:
  # Often while the server saves a message. `posix` keeps only what fsync guarantees, which is less than ext4 does.
  - { after: { received: data, to: server }, nth: 6, times: 8, wait: 0us..3ms, power-loss: it, file-system: posix, restart: 100ms..300ms, at-least: 3 }
at-least: { lost-directory-entry: { count: 1, of: 30% } }
