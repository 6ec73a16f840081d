/**
 * Injects the faults of pages. Each is one request to the page's program, and most have a second that ends them. The
 * page performs a request when it can, and reports that. A page has one such fault at a time, which ends with its
 * process.
 */
import type { NodeId } from '../../contract/index.ts';
import { hashString } from '../digest/value-hash.ts';
import type { EventLog } from '../engine/event-log.ts';
import type { HandlerRunner } from '../nodes/handler-runner.ts';
import { nodeWithId, type SimNode, type SimNodes } from '../nodes/node.ts';
import { type TabAction, type TabFault, tabFaults } from '../tab-faults.ts';

export class TabControl {
  readonly #log: EventLog;
  readonly #runner: HandlerRunner;
  readonly #nodes: SimNodes;

  constructor(log: EventLog, runner: HandlerRunner, nodes: SimNodes) {
    this.#log = log;
    this.#runner = runner;
    this.#nodes = nodes;
  }

  /** The fault is counted only when the page reports it: an application may refuse a second tab. */
  begin(id: NodeId, fault: TabFault): void {
    const node = nodeWithId(this.#nodes, id);
    const { begin, end, isAbsence } = tabFaults[fault];
    if (end !== undefined) node.tabFault = fault;
    this.#record(node, begin);
    this.#log.counters.attempt(fault, id);
    if (isAbsence) this.#log.observer.degraded(id, fault);
    this.#request(node, begin);
  }

  end(id: NodeId): void {
    const node = nodeWithId(this.#nodes, id);
    const fault = node.tabFault;
    if (fault === undefined) return;
    const { end, isAbsence } = tabFaults[fault];
    if (end === undefined) return;
    node.tabFault = undefined;
    this.#record(node, end);
    if (isAbsence) this.#log.observer.recovered(id, fault);
    else this.#log.counters.attempt(fault, id);
    this.#request(node, end);
  }

  heal(): void {
    for (const node of this.#nodes) if (node?.retired === false) this.end(node.id);
  }

  #record({ id }: SimNode, action: TabAction): void {
    this.#log.recordEvent({ what: 'tab', name: action }, id, 0, hashString(action));
  }

  #request(node: SimNode, action: TabAction): void {
    this.#runner.run(node, 'operation', 'tab', () => node.machine?.kernel.requestTabAction?.(action));
  }
}
