programs:
  server: { exec: exec /usr/bin/python3 server.py, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
guarantees: { persisted: false }
heal: { within: 30s }
operations:
  # aiohttp compresses a message above 5 KiB in another thread. c2 gets both messages in one catch-up.
  - { at: 1500ms, client: c1, broadcast: general, size: 8KiB }
  - { at: 2s, client: c1, broadcast: general }
faults:
  - { at: 1s, disconnect: c2, for: 2s }
