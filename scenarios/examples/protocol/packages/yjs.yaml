# yaml-language-server: $schema=../../../scenario.schema.json
summary: Five peers share an array of Yjs. They repair lost updates, and those of a sender that crashes.
protocol: ./yjs.ts
topology: { clients: 5, rooms: 1 }
network: { loss: 10%, duplicate: 5%, reorder: 10% }
workload: { broadcasts: 30, every: 10ms..50ms }
faults:
  - { at: 400ms, crash: c1, restart: never }
