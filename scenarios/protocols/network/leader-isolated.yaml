# yaml-language-server: $schema=../../scenario.schema.json
name: leader-isolated
summary: The leader is cut off from the other replicas while clients still reach it; it must not answer them.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
workload: { broadcasts: 400, every: 5ms..15ms, reads: 60 }

# Gateways still send requests to the old leader. It must not answer, and must drop what it has accepted.
faults:
  - { every: 700ms..1500ms, partition: { between: [leader, replicas] }, for: 400ms..1s }
  - { every: 700ms..1500ms, partition: { from: leader, to: replicas }, for: 400ms..1s }
  # A leader that is heard but hears nobody. It must notice by itself, because no other replica misses it.
  - { every: 1s..2s, partition: { from: [s1r2, s1r3], to: [s1r1] }, for: 400ms..1s }
  - { every: 1s..2s, partition: { from: [s1r1, s1r3], to: [s1r2] }, for: 400ms..1s }
  - { every: 1s..2s, partition: { from: [s1r1, s1r2], to: [s1r3] }, for: 400ms..1s }
  - { every: 2s..4s, partition: { isolate: leader }, for: 400ms..1s }
  # Its clock stands still, so it cannot tell how long it has heard nobody.
  - { every: 600ms..1200ms, clock-freeze: leader, clock: monotonic, for: 500ms..1500ms }
  # What it wrote as leader reaches the disk only after another replica leads.
  - { every: 600ms..1200ms, disk-stall: leader, for: 300ms..1s }

at-least: { partition: 2 }
sometimes: [stepped-down, divergent-tail-cut]
