# yaml-language-server: $schema=../scenario.schema.json
name: conversation
summary: Three people talk on slow links, without faults. `tutti play` starts from this scenario.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 3, rooms: [general] }
network: { latency: { p50: 20ms, p90: 24ms, p99: 28ms, max: 30ms } }

# The first message leaves time for a leader election. The gaps are long enough that even gossip delivers in order.
operations:
  - { at: 1s, client: c1, broadcast: general, text: Lunch? }
  - { at: 1.5s, client: c2, broadcast: general, text: Yes! Where? }
  - { at: 2s, client: c3, broadcast: general, text: The noodle bar }
  - { at: 2.5s, client: c1, broadcast: general, text: See you at 12 }
