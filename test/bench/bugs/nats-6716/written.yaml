programs:
  nats:
    exec: exec installed/$VERSION/$RELEASE/nats-server -c nats.conf
    restart: 1s
    env: { VERSION: buggy, RELEASE: current }
    upgrade: { env: { RELEASE: next } }
  client:
    run: ../../../../scenarios/clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: "nats://nats:4222" }
topology: { rooms: [general] }
heal: { within: 15s }
workload: { broadcasts: 6, every: 500ms }
faults:
  - { at: 1200ms, upgrade: nats }
