/**
 * The log of a run: the output of its nodes, and the faults, exits and restarts between the lines. `replay --logs`
 * prints it, and the diagram of a run has its output lines.
 */

import { printable } from '../../base/escape.ts';
import type { NodeId } from '../../contract/index.ts';
import type { RunOptions } from '../../run/options.ts';
import { eventKinds, isFault, isObservation, type TraceEntry, type Tracer } from '../../simulator/index.ts';

export interface RunLogEntry {
  /** For a line that was written in several pieces, this is the trace entry of the last piece. */
  readonly entry: TraceEntry;
  /** One or more lines, without the final newline. Undefined for a fault, an exit or a restart. */
  readonly output?: string;
}

export class RunLog implements Tracer {
  readonly #entries = new Set<RunLogEntry>();
  /** Lines that have no newline yet, keyed by node and then by writer. They are in `#entries` too. */
  readonly #unfinished = new Map<NodeId, Map<string, RunLogEntry>>();
  readonly #booted = new Set<NodeId>();
  /** Whether each print is a complete line. */
  readonly #printsLines: boolean;
  #lastKill: RunLogEntry | undefined;
  #hasFault = false;

  constructor({ system: { code } }: Pick<RunOptions, 'system'>) {
    this.#printsLines = !code.printsStream;
  }

  /** In the order of events. */
  get entries(): readonly RunLogEntry[] {
    return [...this.#entries];
  }

  /** Removes and returns the entries that neither this event nor a later one can extend or move. */
  takeComplete(event: number): readonly RunLogEntry[] {
    const complete: RunLogEntry[] = [];
    for (const logged of this.#entries) {
      if (logged === this.#lastKill && logged.entry.event >= event) break;
      if (this.#isUnfinished(logged)) continue;
      this.#entries.delete(logged);
      complete.push(logged);
    }
    return complete;
  }

  takeAll(): readonly RunLogEntry[] {
    this.#unfinished.clear();
    return this.takeComplete(Number.POSITIVE_INFINITY);
  }

  #isUnfinished(logged: RunLogEntry): boolean {
    return [...(this.#unfinished.get(logged.entry.node)?.values() ?? [])].includes(logged);
  }

  record(entry: TraceEntry): void {
    // An output without a name comes after the end of the process.
    if (entry.what === 'output' && entry.name === undefined) this.#unfinished.get(entry.node)?.delete('process');
    if (isObservation(entry, 'printed')) this.#addOutput(entry, 'process', entry.detail[0]);
    else if (entry.what === 'output') this.#addOutput(entry, `command ${entry.name}`, entry.detail);
    else if (entry.what === 'boot' && !this.#booted.has(entry.node)) this.#booted.add(entry.node);
    else if (entry.what === 'heal' ? this.#hasFault : isBetweenLines(entry)) this.#addEvent(entry);
  }

  #addOutput(entry: TraceEntry, writer: string, piece: string): void {
    if (piece === '' && !this.#printsLines) return;
    const ofNode = this.#unfinished.getOrInsertComputed(entry.node, () => new Map<string, RunLogEntry>());
    const start = ofNode.get(writer);
    if (start !== undefined) this.#entries.delete(start);
    ofNode.delete(writer);
    const text = this.#printsLines && !piece.endsWith('\n') ? `${piece}\n` : piece;
    const end = text.lastIndexOf('\n');
    const prefix = start?.output ?? '';
    if (end >= 0) this.#entries.add({ entry, output: prefix + text.slice(0, end) });
    if (end < text.length - 1) {
      const rest = { entry, output: end < 0 ? prefix + text : text.slice(end + 1) };
      this.#entries.add(rest);
      ofNode.set(writer, rest);
    }
    // The trace records the last output of a killed process after the kill, so move the kill to the end.
    if (this.#lastKill?.entry.event === entry.event && this.#entries.delete(this.#lastKill))
      this.#entries.add(this.#lastKill);
  }

  #addEvent(entry: TraceEntry): void {
    const { what, node, detail } = entry;
    const logged = { entry };
    this.#entries.add(logged);
    this.#hasFault ||= eventKinds[what].fault !== undefined;
    if (eventKinds[what].endsProcess) this.#lastKill = logged;
    if (eventKinds[what].endsProcess || what === 'exit-reason' || what === 'boot') this.#unfinished.delete(node);
    if (what === 'operation' && detail.kind === 'command') this.#unfinished.get(node)?.delete(`command ${detail.name}`);
  }
}

function isBetweenLines(entry: TraceEntry): boolean {
  switch (entry.what) {
    case 'boot':
    case 'exit-reason':
    case 'child-crash':
    case 'data-loss':
    case 'resume':
    case 'slowdown-end':
    case 'tab':
    case 'link-restored':
    case 'disk-fault':
    case 'clock':
    case 'hold':
      return true;
    case 'operation':
      return entry.detail.kind === 'connect' || entry.detail.kind === 'disconnect' || isFault(entry);
    // Skip an exit here, because its `exit-reason` entry has more detail.
    case 'crash':
      return entry.name !== 'exit';
    // Log only random drops. Other packet losses result from a fault that has its own line.
    case 'lost':
      return entry.name === 'drop';
    default:
      return isFault(entry);
  }
}

/**
 * Returns an entry's output lines with terminal control characters made harmless. The output of an operator command is
 * prefixed with the command's name.
 */
export function printableLines({ entry, output }: RunLogEntry): string[] {
  const prefix = entry.what === 'output' && entry.name !== undefined ? `[${entry.name}] ` : '';
  const lines = output?.split('\n') ?? [];
  return lines.map((line) => prefix + line.replace(/\r$/, '').replace(/[^\t]+/g, printable));
}
