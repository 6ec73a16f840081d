name: socket-io
summary: One person has WebSockets, the other one polls.
programs:
  server: { run: ./server.js }
  modern: { run: ./client.js, role: client, env: { TRANSPORT: websocket } }
  old: { run: ./client.js, role: client, env: { TRANSPORT: polling } }
topology: { rooms: 1 }
workload: { broadcasts: 10, every: 100ms }
