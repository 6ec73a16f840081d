# yaml-language-server: $schema=../../../scenario.schema.json
name: jetstream-power-loss
summary: JetStream acknowledges messages before it syncs them. Three replicas lose power together, and the messages are gone.
programs:
  nats: { exec: nats-server -c nats.conf --name $HOSTNAME, count: 3, restart: 1s }
  client:
    run: ../../../clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: 'nats://nats1,nats://nats2,nats://nats3' }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 500ms }
heal: { within: 15s }
faults:
  # With `crash: nats`, nothing is lost.
  - { at: 7s, power-loss: [nats1, nats2, nats3], loses: all, restart: 1s }
# After the loss, a client resumes from a position that new messages reuse, and skips them.
expect: { violated: [lost, not-delivered] }
