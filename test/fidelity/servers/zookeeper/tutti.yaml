name: zookeeper
programs:
  zk: { exec: /usr/share/zookeeper/bin/zkServer.sh start-foreground, user: zookeeper, ready: 2181 }
  client: { run: ./client.mjs, role: client, count: 2, after: [zk] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 100ms }
guarantees: { delivery: at-least-once }
faults: [{ at: 1s, crash: zk, restart: 200ms }]
heal: { within: 15s }
