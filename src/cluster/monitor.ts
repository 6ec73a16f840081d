/** The log and the Prometheus metrics of one server. */
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { Observer } from '../contract/index.ts';

/**
 * At most one warning per topic is logged in this interval, so that bad input cannot flood the log. The metrics still
 * count every occurrence.
 */
const warningIntervalMs = 10_000;

/** Rare events that an operator should see in the log, if a protocol reports them. */
const eventDescriptions = new Map([
  ['damage-found', 'found damage in its log, and repairs it from other replicas; check the disk'],
  ['torn-tail-cut', 'removed an incomplete write from the end of its log'],
  ['voters-changed', 'has changed the voters'],
]);

export class Monitor {
  readonly registry = new Registry();
  readonly packets = this.#counter('packets', 'Packets that were received, sent or dropped.', 'fate');
  readonly diskSeconds = new Histogram({
    name: 'tutti_disk_seconds',
    help: 'Time of disk operations.',
    labelNames: ['operation'],
    buckets: [0.0001, 0.001, 0.01, 0.1, 1],
    registers: [this.registry],
  });
  readonly observer: Partial<Observer>;
  readonly #rejected = this.#counter('rejected', 'Connections and frames that were rejected.', 'reason');
  readonly #log: (line: string) => void;
  /** Keyed by topic. */
  readonly #warnedAtMs = new Map<string, number>();

  constructor(log: (line: string) => void) {
    this.#log = log;
    const applied = this.#counter('applied', 'Messages that this process has applied.', 'room');
    const events = this.#counter('events', 'Rare events of the protocol.', 'name');
    this.observer = {
      applied: (room) => applied.inc({ room }),
      sometimes: (name) => {
        events.inc({ name });
        const description = eventDescriptions.get(name);
        if (description !== undefined) log(description);
      },
      becameLeader(shard, epoch) {
        events.inc({ name: 'became-leader' });
        log(`leads shard ${shard} in term ${epoch}`);
      },
      printed: log,
    };
  }

  gauge(name: string, help: string, read: () => number): void {
    const gauge: Gauge = new Gauge({
      name: `tutti_${name}`,
      help,
      registers: [this.registry],
      collect: () => gauge.set(read()),
    });
  }

  reject(reason: string, description: string): void {
    this.#rejected.inc({ reason });
    this.warn(reason, description);
  }

  warn(topic: string, description: string): void {
    if (performance.now() - (this.#warnedAtMs.get(topic) ?? -warningIntervalMs) < warningIntervalMs) return;
    this.#warnedAtMs.set(topic, performance.now());
    this.#log(description);
  }

  #counter(name: string, help: string, label: string): Counter {
    return new Counter({ name: `tutti_${name}_total`, help, labelNames: [label], registers: [this.registry] });
  }
}
