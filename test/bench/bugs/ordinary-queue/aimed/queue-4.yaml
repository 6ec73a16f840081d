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
# The second job arrives between the last empty claim and the removal of the marker.
network: { latency: wan }
operations:
  - { at: 3s, client: producer1, broadcast: emails }
  - { at: 3200ms, client: producer2, broadcast: emails }
