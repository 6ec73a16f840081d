# yaml-language-server: $schema=../../scenario.schema.json
name: newsfeed
summary: Expected to fail. Gossip, as in a social feed, keeps no order and loses the messages of lost packets.
protocol: newsfeed
topology: { clients: 8, rooms: 2 }

# Without loss and reordering this protocol holds (see steady).
network: { latency: zone, loss: 3%, reorder: 3% }

workload: { broadcasts: 200, every: 5ms..15ms }
at-least: { drop: 10 }

expect: { violated: [ordered, all-or-nothing] }
