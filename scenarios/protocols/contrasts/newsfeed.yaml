# yaml-language-server: $schema=../../scenario.schema.json
name: newsfeed
summary: Expected to fail. Gossip, as in a social feed, keeps no order and loses the messages of lost packets.
seed: 2
protocol: newsfeed
topology: { clients: 8, rooms: 2 }

# Readers need only agree with each other, in any order.
guarantees: { order: total }

# A post travels longer than the gap to the next one. On a fast network without loss this protocol passes (see steady).
network: { latency: wan, loss: 3% }

workload: { broadcasts: 200, every: 5ms..15ms }
at-least: { drop: 10 }

expect: { violated: [ordered, all-or-nothing] }
