# yaml-language-server: $schema=../../scenario.schema.json
summary: A server resumes a streamed answer one event too early, so a client shows a piece twice.
programs:
  model: { run: ./streamed-answers/model.mjs }
  server: { run: ./streamed-answers/server.mjs, after: [model], restart: 200ms, env: { BUG: repeats-a-piece } }
  client: { run: ./streamed-answers/client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 4, every: 1s }
faults:
  - { at: 2250ms, disconnect: c2, for: 500ms }
expect: altered
