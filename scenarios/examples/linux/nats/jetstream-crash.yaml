# yaml-language-server: $schema=../../../scenario.schema.json
name: jetstream-crash
summary: One of three JetStream replicas crashes, and nothing is lost.
programs:
  nats: { exec: nats-server -c nats.conf --name $HOSTNAME, count: 3 }
  client:
    run: ../../../clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: 'nats://nats1,nats://nats2,nats://nats3' }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 500ms }
heal: { within: 30s }
faults:
  - { at: 7s, crash: nats, restart: 1s }
