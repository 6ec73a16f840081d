# yaml-language-server: $schema=../scenario.schema.json
name: tiny
summary: One client sends two messages to three replicas, without faults.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 1, rooms: 1 }
operations:
  - { at: 25ms, client: c1, broadcast: general, text: one }
  - { at: 28ms, client: c1, broadcast: general, text: two }
settings: { electionUs: 40000, heartbeatUs: 10000, retryUs: 30000, helloUs: 50000 }
