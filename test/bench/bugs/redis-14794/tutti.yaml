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
# With these options, Redis remembers an id for a day, and up to 10,000 ids of each producer.
limits: { absence: 1h, clock-step: 1h }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
