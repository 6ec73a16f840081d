summary: A queue in memory restarts while its worker is down, and forgets the jobs that wait.
programs:
  server: { run: ../../../support/fixtures/programs/chat/server.cjs, env: { TRAITS: queue roles } }
  client:
    {
      run: ../../../support/fixtures/programs/chat/client.cjs,
      role: client,
      count: 2,
      after: [server],
      env: { TRAITS: queue roles },
    }
topology: { rooms: [general] }
guarantees: { to: one }
heal: { within: 10s }
faults:
  - { at: 1s, crash: c2, restart: 3s }
  - { at: 3s, crash: server, restart: 100ms }
operations: [{ at: 2s, client: c1, broadcast: general, count: 3 }]
expect: lost
