summary: A server reads the backlog, and subscribes only after the reply. The last message commits in between.
programs:
  db: { run: ../../../support/fixtures/programs/chat/server.cjs, env: { TRAITS: plain } }
  server: { run: ../../../support/fixtures/programs/chat/gateway.cjs, after: [db], env: { TRAITS: subscribe-late } }
  client:
    {
      run: ../../../support/fixtures/programs/chat/client.cjs,
      role: client,
      count: 2,
      after: [server],
      env: { TRAITS: plain },
    }
topology: { rooms: [general] }
heal: { within: 10s }
faults:
  - { at: 1s, disconnect: c2, for: 10ms }
  # TCP retransmits the reply after 200 ms, so the notification on another connection overtakes it.
  - { from: 1s, after: { sent: syn, from: c2 }, partition: { from: db, to: server }, for: 20ms }
operations: [{ at: 1200ms, client: c1, broadcast: general }]
expect: late
