# yaml-language-server: $schema=../scenario.schema.json
name: steady
summary: Nothing fails, and messages are far apart; every protocol must pass here.
protocol: raft-chat

# All eight clients are members of both rooms, general and random.
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }

# A packet takes less than a millisecond, and 20 ms pass between two broadcasts. So no message overtakes
# another, and even a protocol that does not care about order keeps it.
network: { latency: lan }
workload: { broadcasts: 100, every: 20ms }
