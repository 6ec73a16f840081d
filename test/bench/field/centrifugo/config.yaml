engine: { type: redis, redis: { address: "redis:6379" } }
http_api: { insecure: true }
# A recovery is one reply. If that exceeds the queue, the client is disconnected as slow, and tries again.
client: { insecure: true, recovery_max_publication_limit: 100000, queue_max_size: 100000000 }
channel:
  history_meta_ttl: 20000h
  without_namespace: { history_size: 100000, history_ttl: 10000h, force_recovery: true }
usage_stats: { disabled: true }
