name: redis
summary: A stream on one Redis that syncs before it answers.
programs:
  redis:
    # After a crash, Redis does not sync the log that it loads. See ../../../linux/systems/README.md.
    exec: sync; exec redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  client:
    run: ../../../../scenarios/libraries/clients/redis.mjs
    role: client
    count: 2
    after: [redis]
    env: { SERVER: "redis://redis" }
topology: { rooms: [general] }
chaos: everything
