programs:
  redis:
    exec: redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  producer: { run: ./producer.mjs, role: client, after: [redis], env: { VERSION: buggy } }
  worker: { run: ./worker.mjs, role: client, after: [redis], restart: 1s, env: { VERSION: buggy } }
topology: { rooms: [jobs] }
workload: { senders: [producer] }
guarantees: { to: one, delivery: at-least-once }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
