programs:
  redis:
    exec: redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  producer: { exec: exec /usr/bin/python3 producer.py, role: client, after: [redis], env: { VERSION: buggy } }
  worker: { exec: exec /usr/bin/python3 worker.py, role: client, after: [redis], restart: 1s, env: { VERSION: buggy } }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once }
heal: { within: 30s }
operations:
  - { at: 3s, client: producer1, broadcast: jobs }
  - { at: 35s, client: producer1, broadcast: jobs, count: 2 }
faults:
  - { at: 4s, crash: redis, restart: 500ms }
  - { at: 12s, crash: redis, restart: 500ms }
  - { at: 20s, crash: redis, restart: 500ms }
  - { at: 28s, crash: redis, restart: 500ms }
