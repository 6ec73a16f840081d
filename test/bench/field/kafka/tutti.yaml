name: kafka
summary: One Kafka broker that syncs each message, and deletes none.
programs:
  kafka:
    setup: java -cp 'libs/*' kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qk -c ../../../fidelity/servers/kafka/server.properties
    exec: >
      java -Xmx1G -cp 'libs/*' kafka.Kafka ../../../fidelity/servers/kafka/server.properties
      --override log.flush.interval.messages=1 --override log.retention.ms=-1
    ready: 9092
    restart: 1s
  client:
    run: ../../../../scenarios/clients/kafka.mjs
    role: client
    count: 2
    after: [kafka]
    env: { SERVER: "kafka://kafka:9092" }
topology: { rooms: [general] }
guarantees: { delivery: at-least-once }
heal: { within: 1m }
chaos: everything
