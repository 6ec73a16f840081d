programs:
  redis:
    # After a crash, Redis does not sync the log that it loads. See ../README.md.
    exec: sync; exec redis-server --protected-mode no --appendonly yes --appendfsync $FSYNC --requirepass secret
    env: { FSYNC: always }
    restart: 1s
  client:
    run: ../../../../scenarios/clients/redis.mjs
    role: client
    count: 2
    after: [redis]
    env: { SERVER: "redis://:secret@redis" }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
