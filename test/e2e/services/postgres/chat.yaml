name: postgres
summary: Two Socket.IO servers share a Postgres.
programs:
  database: { run: ../../../../scenarios/programs/postgres/database.js }
  server: { run: ./server.js, count: 2, after: [database] }
  left: { run: ./client.js, role: client, after: [server], env: { SERVER: server1 } }
  right: { run: ./client.js, role: client, after: [server], env: { SERVER: server2 } }
topology: { rooms: 1 }
workload: { broadcasts: 6, every: 300ms }
