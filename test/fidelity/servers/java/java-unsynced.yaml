name: java-unsynced
summary: A Java server with a pool of threads does not sync, so a power loss takes acknowledged messages.
programs:
  server: { exec: java Server, setup: javac Server.java, env: { SYNC: "false" } }
  client: { run: ../line-client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 150ms }
faults:
  - { every: 1500ms..2800ms, until: 2900ms, power-loss: server, restart: 200ms }
heal: { within: 3s }
expect: lost
