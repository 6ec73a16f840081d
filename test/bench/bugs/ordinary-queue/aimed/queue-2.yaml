programs:
  redis:
    exec: redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 500ms
  scheduler: { run: ../scheduler.mjs, count: 2, after: [redis], restart: 500ms, env: { VARIANT: ok } }
  producer: { run: ../producer.mjs, role: client, count: 2, after: [redis], env: { VARIANT: ok } }
  worker: { run: ../worker.mjs, role: client, count: 2, after: [redis], restart: 500ms, env: { VARIANT: ok } }
topology: { rooms: [emails, reminders] }
workload: { senders: [producer] }
guarantees: { to: one, delivery: at-least-once }
heal: { within: 45s }
# The second job arrives while the first is being written.
operations:
  - { at: 1s, client: producer1, broadcast: emails }
  - { at: 2s, client: producer1, broadcast: emails, count: 2, every: 100us }
