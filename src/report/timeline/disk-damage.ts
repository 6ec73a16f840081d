/**
 * Watches the disks during a traced run, for damage that no process sees: bytes lost in a power loss, and silent
 * faults.
 */
import type { Message, MessageId } from '../../contract/index.ts';
import { mentions } from '../../run/mentions.ts';
import type { Simulator, TraceEntry } from '../../simulator/index.ts';

/** Descriptions of disk faults that return no error, by the names under which the simulator counts them. */
const silentFaults = new Map([
  ['lying-sync', 'the disk reports success, and makes nothing durable'],
  ['misdirected-write', 'the disk writes to the wrong sector'],
]);

const maxFiles = 3;

export class DiskDamage {
  /** In words, by the number of the event. */
  readonly byEvent = new Map<number, string>();
  readonly #simulator: Simulator;
  /** The message that the run's violation is about. */
  readonly #messageId: MessageId | undefined;
  #message: Message | undefined;
  readonly #counts = new Map<string, number>();
  /** A power loss is traced before the disk loses anything, so its damage is known only at the next event. */
  #powerLoss: { readonly event: number; describe(): string } | undefined;

  constructor(simulator: Simulator, messageId: MessageId | undefined) {
    this.#simulator = simulator;
    this.#messageId = messageId;
  }

  record({ what, event, node, detail }: TraceEntry): void {
    const operation = what === 'operation' ? detail : undefined;
    if (operation?.kind === 'broadcast' && operation.message.id === this.#messageId) this.#message = operation.message;
    if (event !== this.#powerLoss?.event) this.flush();
    for (const [name, text] of silentFaults) {
      const count = this.#simulator.counters.of(name);
      if (what === 'disk' && count > (this.#counts.get(name) ?? 0)) this.byEvent.set(event, text);
      this.#counts.set(name, count);
    }
    if (what !== 'power-loss') return;
    const { disk } = this.#simulator.node(node);
    // All files as a process would read them, including unsynced data.
    const before = disk.cached();
    this.#powerLoss = { event, describe: () => describeLosses(before, disk.cached(), this.#message) };
  }

  /** Call this at the end of the run. */
  flush(): void {
    const text = this.#powerLoss?.describe();
    if (text) this.byEvent.set(this.#powerLoss!.event, text);
    this.#powerLoss = undefined;
  }
}

type Files = ReturnType<ReturnType<Simulator['node']>['disk']['cached']>;

function describeLosses(before: Files, after: Files, message: Message | undefined): string {
  const losses = [...before].flatMap(([name, { bytes, hasDurableName }]) => {
    const kept = after.get(name)?.bytes;
    const lostBytes = bytes.reduce((count, byte, at) => (kept?.[at] === byte ? count : count + 1), 0);
    if (lostBytes === 0) return [];
    const messageDamage = message === undefined ? '' : describeDamageTo(message, bytes, kept);
    const loss = lostBytes === 1 ? `1 byte of ${name} is lost` : `${lostBytes} bytes of ${name} are lost`;
    const text = `${loss}${messageDamage}${hasDurableName ? '' : ' (the directory was not synced)'}`;
    return { text, hasMessage: messageDamage !== '' };
  });
  const texts = losses.sort((a, b) => Number(b.hasMessage) - Number(a.hasMessage)).map(({ text }) => text);
  return [...texts.slice(0, maxFiles), ...(texts.length > maxFiles ? ['more files are damaged'] : [])].join('; ');
}

/**
 * Empty if the file lacks the message, or is intact up to the end of the message. Recovery of a log often stops at the
 * first damage.
 */
function describeDamageTo(
  { id: messageId, bytes }: Message,
  before: Uint8Array,
  after: Uint8Array | undefined,
): string {
  if (!mentions(before, messageId)) return '';
  if (!mentions(after, messageId)) return `, including ${messageId}`;
  const intact = before.subarray(
    0,
    before.findIndex((byte, at) => after?.[at] !== byte),
  );
  if (!mentions(intact, messageId)) return `, starting before ${messageId}`;
  return mentions(intact.subarray(1 - bytes.length), messageId) ? `, including a part of ${messageId}` : '';
}
