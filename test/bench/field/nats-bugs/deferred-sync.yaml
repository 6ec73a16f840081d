name: deferred-sync
summary: All servers lose power before their next sync, and acknowledged messages are gone.
programs:
  nats:
    exec: |
      (sleep 2.5; sync) &
      sleep 0.0${HOSTNAME#nats}
      exec nats-server -c nats.conf --name $HOSTNAME
    count: 3
    env: { SYNC: 120s }
  client: { run: ./client.mjs, role: client, count: 1, after: [nats] }
topology: { rooms: [general] }
workload: { broadcasts: 4, every: 1s, size: 500B }
heal: { within: 30s }
faults:
  - { at: 3500ms, power-loss: servers, restart: 300ms }
