name: bun
summary: Bun's HTTP server, with the messages in a file.
programs:
  server: { exec: bun server.js, ready: 3000 }
  client: { run: ../http-client.mjs, role: client, count: 2, after: [server], env: { SERVER: "http://server:3000" } }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 200ms }
faults: [{ at: 2s, crash: server, restart: 200ms }]
heal: { within: 10s }
