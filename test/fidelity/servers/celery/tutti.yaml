name: celery
summary: The worker stops. Redis restarts while tasks wait in it, and once more under the new worker.
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync always }
  producer: { exec: .venv/bin/python tasks.py, role: client, after: [redis] }
  worker: { exec: .venv/bin/celery -A tasks worker, role: client, after: [redis] }
topology: { rooms: [jobs] }
workload: { broadcasts: 30, every: 500ms, senders: [producer] }
guarantees: { to: one, delivery: at-least-once }
faults:
  - { at: 3s, signal: worker, name: SIGTERM, restart: 4s }
  - { at: 6s, crash: redis, restart: 200ms }
  - { at: 11s, crash: redis, restart: 200ms }
heal: { within: 15s }
