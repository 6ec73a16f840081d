programs:
  redis:
    exec: exec redis-server --protected-mode no --dir /data --cluster-enabled yes --cluster-node-timeout 3000 --repl-diskless-sync-delay 0
    files: { /data/: "" }
    count: 6
    restart: 1s
  create:
    exec: >
      redis-cli --cluster create redis1:6379 redis2:6379 redis3:6379 redis4:6379 redis5:6379 redis6:6379
      --cluster-replicas 1 --cluster-yes && sleep 3
    after: [redis]
    reliable: true
  client: { run: ./client.mjs, role: client, count: 2, after: { create: completed }, env: { VERSION: buggy } }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-most-once, order: none }
model: { lost: { count: 1, of: [redis] } }
chaos: [deploys, crashes, clocks]
