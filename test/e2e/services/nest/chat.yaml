name: nest
summary: People talk through a gateway of NestJS.
programs:
  server: { run: ./main.ts }
  client: { run: ./client.js, count: 2, role: client }
topology: { rooms: 1 }
workload: { broadcasts: 10, every: 100ms }
