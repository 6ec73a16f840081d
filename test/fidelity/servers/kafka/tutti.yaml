name: kafka
summary: One broker in KRaft mode. The options of the JVM are those of kafka-server-start.sh, which Maven Central lacks.
programs:
  kafka:
    setup: java -cp 'libs/*' kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qk -c server.properties
    exec: >
      exec java -Xmx1G -Xms1G -server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -cp 'libs/*'
      kafka.Kafka server.properties --override log.flush.interval.messages=$FLUSH
    # Kafka leaves durability to its replicas, so a single broker needs this setting.
    env: { FLUSH: "1" }
    restart: 1s
    ready: 9092
  client:
    run: ../../../../scenarios/clients/kafka.mjs
    role: client
    count: 2
    after: [kafka]
    env: { SERVER: "kafka://kafka:9092" }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 500ms }
guarantees: { delivery: at-least-once }
faults: [{ at: 10s, power-loss: kafka, restart: 200ms }]
heal: { within: 60s }
