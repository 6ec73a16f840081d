name: redis
summary: Two servers pass messages to each other through Redis.
programs:
  redis: { run: ./redis.js }
  server: { run: ./server.js, count: 2 }
  left: { run: ./client.js, role: client, env: { SERVER: server1 } }
  right: { run: ./client.js, role: client, env: { SERVER: server2 } }
topology: { rooms: 1 }
workload: { broadcasts: 10, every: 100ms }
