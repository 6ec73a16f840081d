programs:
  server: { run: ./server.mjs, env: { MISTAKE: none } }
  page: { exec: node user.mjs, role: client, after: [server] }
  bot: { run: ./bot.mjs, role: client, after: [server] }
topology: { rooms: [general] }
workload: { size: 40B }
guarantees: { persisted: false }
chaos: [tabs]
