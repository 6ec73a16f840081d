programs:
  server:
    exec: exec /usr/bin/python3 server.py
    files: { /data/: "" }
    count: 3
    ready: 3000
    restart: 1s
    env: { VERSION: buggy }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
heal: { within: 15s }
workload: { broadcasts: 24, every: 500ms }
faults:
  # The deploy raises the term. After the crash of all servers, two of them commit entries of term 1.
  - { at: 500ms, deploy: server, grace: 1s, restart: 1500ms }
  - { at: 8s, crash: server3, restart: 5s }
  - { at: 8s, crash: [server1, server2], restart: 500ms }
  # The old log of server3 wins the election.
  - { at: 12500ms, crash: server2, restart: 5s }
