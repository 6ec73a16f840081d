programs:
  redis:
    exec: exec installed/$VERSION/bin/redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always
    files: { /data/appendonlydir/: "" }
    restart: 1s
    env: { VERSION: buggy }
  client:
    run: ../../../../scenarios/clients/redis.mjs
    role: client
    count: 2
    after: [redis]
    env: { SERVER: "redis://redis" }
topology: { rooms: [general] }
workload: { broadcasts: 4, every: 500ms }
faults:
  - { at: 1200ms, power-loss: redis, file-system: posix, restart: 500ms }
