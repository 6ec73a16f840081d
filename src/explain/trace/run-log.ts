/**
 * The log of a run: the output of its nodes, and the faults, exits and restarts between the lines. `replay --logs` and
 * the HTML report show it.
 */

import { printable } from '../../base/escape.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId } from '../../contract/index.ts';
import type { RunOptions } from '../../run/options.ts';
import { eventKinds, isFault, isObservation, type TraceEntry, type Tracer } from '../../simulator/index.ts';

export interface LogEntry {
  /** A line that was written in pieces has the entry of its last piece. */
  readonly entry: TraceEntry;
  /** One or more lines, without the last line end. Undefined for a fault, an exit or a restart. */
  readonly output?: string;
}

export class RunLog implements Tracer {
  readonly #entries = new Set<LogEntry>();
  /** Lines without an end, by node and then by writer. They are in `#entries` too. */
  readonly #unfinished = new Map<NodeId, Map<string, LogEntry>>();
  readonly #booted = new Set<NodeId>();
  /** A protocol prints lines, and a program prints a stream. */
  readonly #printsLines: boolean;
  #lastKill: LogEntry | undefined;
  #hasFault = false;

  constructor({ scenario }: Pick<RunOptions, 'scenario'>) {
    this.#printsLines = scenario.programs === undefined;
  }

  /** In the order of events. */
  get entries(): readonly LogEntry[] {
    return [...this.#entries];
  }

  record(entry: TraceEntry): void {
    if (isObservation(entry, 'printed')) this.#addOutput(entry, 'process', entry.detail[0]);
    else if (entry.what === 'output') this.#addOutput(entry, `command ${entry.name}`, entry.detail);
    else if (entry.what === 'boot' && !this.#booted.has(entry.node)) this.#booted.add(entry.node);
    else if (entry.what === 'heal' ? this.#hasFault : isBetweenLines(entry)) this.#addEvent(entry);
  }

  #addOutput(entry: TraceEntry, writer: string, piece: string): void {
    if (piece === '' && !this.#printsLines) return;
    const ofNode = getOrCreate(this.#unfinished, entry.node, () => new Map<string, LogEntry>());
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
    // The trace has the last line of a killed process after the kill.
    if (this.#lastKill?.entry.event === entry.event && this.#entries.delete(this.#lastKill))
      this.#entries.add(this.#lastKill);
  }

  #addEvent(entry: TraceEntry): void {
    const { what, node, detail } = entry;
    const logged = { entry };
    this.#entries.add(logged);
    this.#hasFault ||= eventKinds[what].fault !== undefined;
    if (eventKinds[what].endsProcess) this.#lastKill = logged;
    if (what === 'boot') this.#unfinished.delete(node);
    if (what === 'operation' && detail.kind === 'command') this.#unfinished.get(node)?.delete(`command ${detail.name}`);
  }
}

function isBetweenLines(entry: TraceEntry): boolean {
  switch (entry.what) {
    case 'boot':
    case 'exit-reason':
    case 'data-loss':
    case 'resume':
    case 'slowdown-end':
    case 'tab':
    case 'link-restored':
    case 'disk-fault':
    case 'clock':
      return true;
    case 'operation':
      return entry.detail.kind === 'connect' || isFault(entry);
    // `exit-reason` says more.
    case 'crash':
      return entry.name !== 'exit';
    // The other losses follow from a fault that has its own line.
    case 'lost':
      return entry.name === 'drop';
    default:
      return isFault(entry);
  }
}

/** The lines of an entry's output, which cannot control a terminal. Those of a command begin with its name. */
export function printableLines({ entry, output }: LogEntry): string[] {
  const prefix = entry.what === 'output' && entry.name !== undefined ? `[${entry.name}] ` : '';
  const lines = output?.split('\n') ?? [];
  return lines.map((line) => prefix + line.replace(/\r$/, '').replace(/[^\t]+/g, printable));
}
