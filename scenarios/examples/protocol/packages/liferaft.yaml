# yaml-language-server: $schema=../../../scenario.schema.json
summary: Three peers of liferaft order ten messages, without faults.
protocol: ./liferaft.ts
model: { links: fifo }
topology: { clients: 3, rooms: 1 }
# Messages are far apart, because concurrent commands break the package in a few seeds of a hundred.
workload: { broadcasts: 10, from: 500ms, every: 50ms..100ms }
