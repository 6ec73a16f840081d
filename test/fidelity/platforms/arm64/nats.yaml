summary: JetStream does not sync, so the power fails only after Linux has written the first messages back.
programs:
  nats: { exec: nats-server -js -sd /data }
  client:
    run: ../../../../scenarios/clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: "nats://nats" }
topology: { rooms: [general] }
operations: [{ at: 45s, client: c1, broadcast: general, count: 2 }]
faults: [{ at: 40s, power-loss: nats, restart: 100ms }]
