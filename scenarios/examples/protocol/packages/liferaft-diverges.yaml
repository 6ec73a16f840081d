# yaml-language-server: $schema=../../../scenario.schema.json
summary: Expected to fail. A leader of liferaft is cut off with an unreplicated entry, and later commits it in the place of another.
protocol: ./liferaft.ts
topology: { clients: 3, rooms: 1 }
workload: { broadcasts: 10, every: 100ms }
faults:
  - { after: { observed: becameLeader }, wait: 200ms, partition: { isolate: it }, for: 1500ms }
expect: not-delivered
