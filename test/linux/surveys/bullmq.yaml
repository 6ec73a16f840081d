summary: A BullMQ queue on a Redis that syncs before it answers. Stalled jobs run again.
programs:
  redis: { exec: sync; exec redis-server --protected-mode no --appendonly yes --appendfsync always, restart: 1s }
  client:
    {
      run: ../../../scenarios/linux/bullmq/client.mjs,
      role: client,
      count: 2,
      after: [redis],
      addons: [msgpackr-extract],
    }
topology: { rooms: [general] }
guarantees: { to: one, delivery: at-least-once }
heal: { within: 1m }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
