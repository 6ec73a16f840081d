# yaml-language-server: $schema=../../scenario.schema.json
summary: A worker crashes in the middle of a slow job. It has not acknowledged the job, so another worker gets it.
programs:
  queue: { run: ./jobs/queue.mjs }
  worker: { run: ./jobs/client.mjs, role: client, count: 2, after: [queue] }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once, persisted: false }
workload: { broadcasts: 10, every: 100ms }
faults:
  - { at: 200ms, slow-handler: worker1, for: 5s }
  - { at: 1500ms, crash: worker1 }
at-least: { held-message: 1 }
