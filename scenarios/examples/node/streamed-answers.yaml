# yaml-language-server: $schema=../../scenario.schema.json
summary: Clients show the answers of a model while they grow, and resume them after a reconnect.
programs:
  model: { run: ./streamed-answers/model.mjs }
  server: { run: ./streamed-answers/server.mjs, after: [model], restart: 200ms }
  client: { run: ./streamed-answers/client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 4, every: 1s }
faults:
  - { at: 2250ms, disconnect: c2, for: 500ms }
