programs:
  redis:
    exec: >
      exec installed/$VERSION/bin/redis-server --protected-mode no --dir /data
      --appendonly yes --appendfsync always --aof-use-rdb-preamble no
      --stream-idmp-duration 86400 --stream-idmp-maxsize 10000
    files: { /data/: "" }
    restart: 1s
    commands: { rewrite: redis-cli -e bgrewriteaof }
    env: { VERSION: buggy }
  client: { run: ./client.mjs, role: client, count: 2, after: [redis] }
topology: { rooms: [general] }
heal: { within: 15s }
operations:
  - { at: 300ms, client: c1, broadcast: general }
  - { at: 1100ms, client: c1, broadcast: general }
  - { at: 1500ms, node: redis, command: rewrite }
faults:
  - { at: 1s, partition: { from: redis, to: c1 }, for: 2s }
  - { at: 2500ms, power-loss: redis, restart: 500ms }
