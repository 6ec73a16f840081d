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
  - { at: 1s, client: producer1, broadcast: jobs, count: 100, every: 5ms }
faults:
  # The worker is busy, so its next acknowledgement fails.
  - { at: 2500ms, crash: redis, restart: 1s }
