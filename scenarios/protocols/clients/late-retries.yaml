# yaml-language-server: $schema=../../scenario.schema.json
name: late-retries
summary: Answers get lost, and clients retry after the room has forgotten their session; no message may appear twice.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 1 }
settings: { sessions: 10, requestsPerPacket: 3 }
network: { latency: zone, loss: 1%, duplicate: 2% }
workload: { broadcasts: 400, every: 4ms..10ms, reads: 10 }

# Requests arrive, but answers do not, until other clients have sent more than the room remembers.
faults:
  - { every: 300ms..600ms, partition: { from: gateways, to: client }, for: 300ms..1500ms, at-least: 3 }
  - { every: 500ms..1s, partition: { from: client, to: servers }, for: 300ms..1s }
  - { every: 1s..2s, crash: leader, restart: 50ms..300ms }

at-least: { partition: 3 }
sometimes: [session-expired, found-applied]
