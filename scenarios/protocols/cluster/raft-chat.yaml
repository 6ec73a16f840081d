# yaml-language-server: $schema=../../scenario.schema.json
summary: tutti cluster serve itself, with its sockets and files, and clients that use tutti/client. No fault takes a message.
programs:
  # The instances are s1r1, s1r2 and s1r3.
  s1r: { run: ./raft-chat/server.mjs, cwd: ./raft-chat, count: 3 }
  gw: { run: ./raft-chat/server.mjs, cwd: ./raft-chat, count: 2 }
  client: { run: ./raft-chat/client.mjs, role: client, count: 2 }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 120ms..180ms }
faults:
  - { at: 1s, crash: gw, restart: 500ms }
  - { at: 1s, partition: { isolate: s1r }, for: 700ms }
  - { at: 2s, crash: s1r, restart: 200ms }
  # All disks hang, and then the power fails. A server that does not wait for its sync loses messages here.
  - { at: 3500ms, disk-stall: [s1r1, s1r2, s1r3], for: 550ms }
  # The gateways fail too, or their caches would answer the final read.
  - { at: 4s, power-loss: servers, restart: 100ms..300ms }
heal: { within: 10s }
# The first server compiles tutti.
limits: { handler: 1m }
