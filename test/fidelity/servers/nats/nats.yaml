name: nats
summary: Three NATS servers keep every acknowledged message through a crash and a power loss of one, at random times.
programs:
  nats: { exec: nats-server -c nats.conf --name $HOSTNAME, cwd: ../../../../scenarios/examples/linux/nats, count: 3 }
  client:
    run: ../../../../scenarios/clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: "nats://nats1,nats://nats2,nats://nats3" }
topology: { rooms: [general] }
workload: { broadcasts: 16, every: 500ms }
faults:
  - { every: 2100ms..4s, until: 4s, crash: nats, restart: 300ms }
  - { every: 6s..8s, until: 8s, power-loss: nats, restart: 300ms }
