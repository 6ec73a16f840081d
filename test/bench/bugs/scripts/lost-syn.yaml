summary: A lost SYN fixes the time of a reconnect, so that messages commit between the history and the subscription.
programs:
  server: { run: ../planted/server.mjs, files: { /data/: "" }, env: { VARIANT: subscribe-gap-timer } }
  client: { run: ../planted/client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
heal: { within: 10s }
faults:
  - { at: 1s, disconnect: c2, for: 10ms }
  # The client connects at 1.2 s, and TCP retransmits its SYN one second later.
  - { at: 1100ms, partition: { isolate: c2 }, for: 500ms }
operations: [{ at: 2190ms, client: c1, broadcast: general, count: 40, every: 500us }]
# The gap lasts a millisecond, so only some seeds hit it.
seed: 5
expect: not-delivered
