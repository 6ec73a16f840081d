name: express
summary: People log in, send pictures and ask for news.
programs:
  server: { run: ./server.js }
  client: { run: ./client.js, count: 2, role: client, after: [server] }
topology: { rooms: 1 }
workload: { broadcasts: 6, every: 300ms }
