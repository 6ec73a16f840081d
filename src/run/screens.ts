/**
 * Repeats a run to inspect its browsers: takes screenshots at a stop point, or records traces for Playwright's viewer.
 */

import { itemAt } from '../base/lists.ts';
import { masked } from '../base/secrets.ts';
import type { MessageId, NodeId, Violation } from '../contract/index.ts';
import {
  broadcastOf,
  deliveredId,
  eventKinds,
  isObservation,
  type PageControl,
  type Screen,
  type SimNode,
  type Simulator,
  type TraceEntry,
  type WantedMessage,
} from '../simulator/index.ts';
import { pagesOf } from './details.ts';
import type { LiveRun, RunOptions } from './options.ts';
import type { RunReport, RunResult } from './result.ts';
import { type FinishedRun, runCase } from './run.ts';
import { type StopPoint, stateOf, withStopPoint } from './stop-point.ts';

export interface Screens {
  readonly atUs: number;
  /** The last event before the screenshots. The digest up to this event equals that of the run without screenshots. */
  readonly event: number;
  readonly digest: string;
  readonly pages: readonly PageScreen[];
}

export interface PageScreen extends Screen {
  readonly name: string;
  /** Whether this client started only at the end of the run, to read the history. */
  readonly isFreshClient: boolean;
  /** The highlighted messages that this client was asked to send. */
  readonly sent: readonly MessageId[];
}

/**
 * Chooses the event at which to take the screenshots of a finding. That is the finding's own event, or the timeline's
 * last local event on another node if that is later. For example, a receiver may skip a message before the sender's
 * page shows it as sent. Stopping any later could let new traffic repair the page.
 */
export function stopPointOfFinding({ finding, timeline }: Pick<RunReport, 'finding' | 'timeline'>): StopPoint {
  const report = timeline.findLast(({ nodes = [] }) => nodes.length === 1 && nodes[0] !== finding?.nodes[0]);
  return { event: Math.max(finding?.event ?? 0, report?.event ?? 0) };
}

type Marked = Pick<Violation, 'kind' | 'messageId' | 'related' | 'nodes'>;

/**
 * Takes screenshots of the room members, and of the fresh clients that are still reading or are involved in the
 * finding.
 */
export function screensAt(options: RunOptions, stopPoint: StopPoint, finding: Marked = { nodes: [] }): Screens {
  const messages = new MessageOrder();
  const ids = [finding.messageId, finding.kind === 'out-of-order' ? finding.related : undefined].flatMap(
    (id) => id ?? [],
  );
  let screens: Screens = { atUs: 0, event: 0, digest: '', pages: [] };
  const epilogue = (simulator: Simulator) => {
    const isFreshClient = (node: SimNode) => simulator.standbyNodes.includes(node);
    const nodes = pagesOf(simulator).filter(
      (node) => !isFreshClient(node) || !node.retired || finding.nodes.includes(node.id),
    );
    const pages = nodes.map((node): PageScreen => {
      const sent = ids.filter((id) => messages.senders.get(id) === node.id);
      const remark = obstacleOf(node) ?? 'the run has reached a limit before the screenshot';
      return { name: node.name, isFreshClient: isFreshClient(node), sent, remark, sightings: [] };
    });
    screens = { atUs: simulator.nowUs, event: simulator.events, digest: simulator.digest.hex(), pages };
    const wanted = ids.map((id) => messages.wanted(id));
    const reachable = nodes.filter((node) => obstacleOf(node) === undefined);
    askPages(simulator, reachable, (node, page, done) =>
      page.capture(wanted, (screen) => {
        const index = nodes.indexOf(node);
        pages[index] = { ...itemAt(pages, index), ...screen };
        done();
      }),
    );
  };
  const stopping = withStopPoint({ ...options, tracer: messages }, stopPoint, epilogue);
  const { secrets } = runCase(stopping, 'unjudged').details;
  return {
    ...screens,
    pages: screens.pages.map((page) => (page.remark ? { ...page, remark: masked(secrets, page.remark) } : page)),
  };
}

/**
 * Returns the reason why this browser client cannot take a screenshot, or undefined if it can. A client that tutti
 * froze for the end-of-run checks can, because it can be resumed.
 */
function obstacleOf(node: SimNode): string | undefined {
  const state = stateOf(node);
  if (state === 'down') return 'its browser is down';
  return state === 'paused' && !node.retired ? 'its browser is paused' : undefined;
}

/**
 * After the run has stopped: resumes these nodes with healthy disks, and runs them until `ask` has called `done` for
 * each.
 */
function askPages(
  simulator: Simulator,
  nodes: readonly SimNode[],
  ask: (node: SimNode, page: PageControl, done: () => void) => void,
): void {
  const waiting = new Set(nodes);
  if (waiting.size === 0) simulator.stop();
  for (const node of nodes) {
    node.disk.heal();
    node.disk.removeLatency();
    simulator.nodeControl.resume(node.id);
    const done = () => {
      waiting.delete(node);
      if (waiting.size === 0) simulator.stop();
    };
    simulator.withPage(node.id, (page) => ask(node, page, done));
  }
}

/**
 * Records the order in which messages were first delivered or acknowledged, to locate where a missing message belongs
 * on the screen.
 */
class MessageOrder {
  readonly senders = new Map<MessageId, NodeId>();
  readonly #settled = new Set<MessageId>();
  /** For each message, how many messages had been delivered or acknowledged when it was sent. */
  readonly #settledBefore = new Map<MessageId, number>();

  record(entry: TraceEntry): void {
    const sent = broadcastOf(entry);
    if (sent !== undefined) {
      this.senders.set(sent.message.id, entry.node);
      this.#settledBefore.set(sent.message.id, this.#settled.size);
    }
    const isAcknowledgement = isObservation(entry, 'outcome') && entry.detail[2] === 'acknowledged';
    const id = isAcknowledgement ? entry.detail[1] : deliveredId(entry);
    if (id !== undefined) this.#settled.add(id);
  }

  wanted(id: MessageId): WantedMessage {
    const settled = [...this.#settled];
    const place = this.#settled.has(id) ? settled.indexOf(id) : this.#settledBefore.get(id);
    return { id, older: settled.slice(0, place) };
  }
}

export interface TracedPages extends FinishedRun {
  /** The result of the traced run. Tracing changes the run, so it may differ from the untraced result. */
  readonly result: RunResult;
  /** For each page name, one Playwright trace archive for each browser process, in order. */
  readonly zips: ReadonlyMap<string, readonly Uint8Array[]>;
  /** Describes each missing part of the traces, and why it is missing. */
  readonly gaps: readonly string[];
}

/** Records from the given point, or else from the start, to the end of the run. */
export function tracePages(options: RunOptions, from: StopPoint = { atUs: 0 }): TracedPages {
  const zips = new Map<string, Uint8Array[]>();
  const gaps: string[] = [];
  const recording = new Set<SimNode>();
  let onEntry: (entry: TraceEntry) => void;
  const onStart = ({ simulator }: LiveRun) => {
    let hasBegun = false;
    const start = (node: SimNode) => {
      if (node.spec.role !== 'client' || node.state === 'down' || recording.has(node)) return;
      recording.add(node);
      simulator.withPage(node.id, (page) =>
        page.startTrace((zip) => zips.getOrInsertComputed(node.name, () => []).push(zip)),
      );
    };
    const begin = () => {
      hasBegun = true;
      for (const node of simulator.nodes) if (node !== undefined) start(node);
    };
    onEntry = ({ what, node: id, event }) => {
      if ('event' in from && event === from.event && !hasBegun) simulator.schedule(simulator.nowUs, begin);
      if (what === 'boot' && hasBegun) simulator.schedule(simulator.nowUs, () => start(simulator.node(id)));
      if (!eventKinds[what].endsProcess) return;
      const node = simulator.node(id);
      if (recording.delete(node) && node.spec.program?.isPage)
        gaps.push(`${node.name}: a killed browser leaves no trace`);
    };
    if ('atUs' in from) simulator.schedule(from.atUs + 1, begin);
    simulator.setEpilogue(() => {
      const pages = pagesOf(simulator).filter((node) => recording.has(node));
      askPages(simulator, pages, (node, page, done) =>
        page.endTrace((problem) => {
          if (problem !== undefined) gaps.push(`${node.name}: ${problem}`);
          done();
        }),
      );
    });
  };
  const finished = runCase({ ...options, tracer: { record: (entry) => onEntry(entry) }, onStart });
  return { ...finished, zips, gaps };
}
