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
# PySyncObj does not sync its journal.
chaos: [network, disconnects, deploys, crashes, clocks]
