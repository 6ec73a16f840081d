programs:
  kafka:
    cwd: ../kafka
    setup: java -cp 'libs/*' kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qk -c server.properties
    exec: exec java -Xmx1G -cp 'libs/*' kafka.Kafka server.properties --override log.flush.interval.messages=$FLUSH
    env: { FLUSH: "1" }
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
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
