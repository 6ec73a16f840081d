# yaml-language-server: $schema=../../scenario.schema.json
summary: The handler of a worker throws for one job. The worker goes on with the others, and gets that job again later.
programs:
  queue: { run: ./jobs/queue.mjs }
  producer: { run: ./jobs/producer.mjs, role: client, after: [queue] }
  worker: { run: ./jobs/worker.mjs, role: client, after: [queue] }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once, persisted: false }
workload: { senders: [producer], broadcasts: 10, every: 100ms }
faults:
  - { at: 500ms, handler-error: worker }
