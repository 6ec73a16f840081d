programs:
  redis:
    exec: redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  producer: { exec: exec /usr/bin/python3 producer.py, role: client, after: [redis], env: { VERSION: buggy } }
  worker: { exec: exec /usr/bin/python3 worker.py, role: client, after: [redis], restart: 1s, env: { VERSION: buggy } }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
