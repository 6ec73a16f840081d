name: fastify
summary: Messages come as server-sent events.
programs:
  server: { run: ./server.js }
  client: { run: ./client.js, count: 2, role: client }
topology: { rooms: 1 }
workload: { broadcasts: 10, every: 100ms }
