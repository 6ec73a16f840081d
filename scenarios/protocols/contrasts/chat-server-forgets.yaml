# yaml-language-server: $schema=../../scenario.schema.json
name: chat-server-forgets
summary: Expected to fail. A chat server acknowledges messages before it syncs them; when the power fails, it forgets them.
protocol: chat-server
mutant: ack-before-sync
topology: { clients: 8, rooms: 2 }
network: { latency: { min: 10us, p50: 10us, p90: 10us, p99: 10us, max: 10us } } # Faster than a sync.
workload: { broadcasts: 200, every: 5ms..15ms }

faults:
  # The power fails right after every 10th acknowledgement, before the sync is done.
  - after: { sent: ack }
    wait: 11us # An acknowledgement that is still in flight may be lost too.
    nth: 10
    times: 12
    power-loss: it
    restart: 50ms..200ms
    at-least: 2
at-least:
  lost-sector: { count: 1, of: 50% }

# The server gives the positions of lost messages to other messages. So the order breaks too, and
# a client that reads the history finds other messages than before.
expect: { violated: [persisted, all-or-nothing, ordered] }
