name: java
summary: A Java server with a pool of threads keeps every acknowledged message through crashes and power losses.
programs:
  server: { exec: java Server, setup: javac Server.java, env: { SYNC: "true" } }
  client: { run: ../line-client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 150ms }
faults:
  - { every: 600ms..1100ms, until: 1150ms, crash: server, restart: 200ms }
  - { every: 1500ms..2800ms, until: 2900ms, power-loss: server, restart: 200ms }
