/** The messages of a traced run, at which a harder case can aim a fault. */

import { HopGraph, type MessagePath } from '../../explain/graph/hop-graph.ts';
import { participantsOf, type RunDetails, traceOf } from '../../run/index.ts';
import { isObservation } from '../../simulator/index.ts';
import { answeredIdOf } from '../plan/steps.ts';
import { isSamePlace, type PlacedFault, type TracedMessage } from '../plan/transforms/at-each-step.ts';
import type { LoadSender } from '../plan/transforms/load.ts';
import { startOf } from '../plan/transforms/scale.ts';
import type { RunRecord } from './failure.ts';

export class TracedMessages {
  readonly #details: RunDetails;
  readonly #graph: HopGraph;
  readonly #paths: readonly MessagePath[];

  constructor(details: RunDetails) {
    this.#details = details;
    // Build the graph without masking secrets, because a mask could hide a message and so change the chosen faults.
    this.#graph = HopGraph.of({ ...traceOf(details), secrets: undefined });
    // Probe messages are sent after all faults have ended.
    this.#paths = [...this.#graph.paths.values()].filter(({ isProbe, isEdit }) => !isProbe && !isEdit);
  }

  /** Returns the finding's message, or else the message sent closest to the fault. */
  near(fault: PlacedFault, { finding }: RunRecord): MessagePath | undefined {
    const { phaseStarts } = this.#details.times;
    const { startUs } = phaseStarts.find(({ place }) => isSamePlace(place, fault.place)) ?? this.#workload;
    const atUs = startUs + startOf(fault.action);
    const distanceOf = ({ sentIndex }: MessagePath) => Math.abs(this.#graph.timeOf(sentIndex) - atUs);
    const own = this.#paths.find(({ message }) => message.id === finding.messageId);
    return own ?? this.#paths.toSorted((one, other) => distanceOf(one) - distanceOf(other))[0];
  }

  /** The message, and then the next or the previous message of the same test. */
  withNeighbour(path: MessagePath): readonly TracedMessage[] {
    const index = this.#paths.indexOf(path);
    const neighbour = [this.#paths[index + 1], this.#paths[index - 1]].find(
      (other) => other !== undefined && this.#isOfSameTest(other, path),
    );
    return (neighbour ? [path, neighbour] : [path]).map((each) => this.traced(each));
  }

  /** The sender of the message, and then the others that have sent into its room in the same test. */
  sendersBeside(path: MessagePath): readonly LoadSender[] {
    const others = this.#paths.filter((other) => other.room === path.room && this.#isOfSameTest(other, path));
    const senders = new Set([path, ...others].map(({ sender }) => sender));
    return [...senders].flatMap((sender) => {
      const node = this.#details.nodeNames[sender];
      return node === undefined ? [] : { node, room: path.room };
    });
  }

  /** The acknowledged messages with a number above `after` and up to `last`, in the order of their answers. */
  acknowledgedBetween(after: number, last: number): readonly TracedMessage[] {
    const outcomes = this.#graph.entries.filter((entry) => isObservation(entry, 'outcome'));
    return outcomes.flatMap((entry) => {
      const path = this.#paths.find(({ id }) => id === answeredIdOf(entry));
      const number = Number(path?.id.split('-').at(-1));
      return path !== undefined && number > after && number <= last ? this.traced(path) : [];
    });
  }

  traced(path: MessagePath): TracedMessage {
    const { place, startUs } = this.#phaseOf(path);
    const sentUs = this.#graph.timeOf(path.sentIndex) - startUs;
    return { id: path.message.id, place, sentUs, nodes: participantsOf(this.#details), ...eventsOf(path, this.#graph) };
  }

  get #workload() {
    return { place: undefined, startUs: this.#details.times.workloadStartUs ?? 0 };
  }

  #phaseOf({ sentIndex }: MessagePath) {
    const sentUs = this.#graph.timeOf(sentIndex);
    return this.#details.times.phaseStarts.findLast(({ startUs }) => startUs <= sentUs) ?? this.#workload;
  }

  #isOfSameTest(one: MessagePath, other: MessagePath): boolean {
    return this.#phaseOf(one).place?.test === this.#phaseOf(other).place?.test;
  }
}

/** The `path` ends when the message is acknowledged and each receiver has delivered it once. */
function eventsOf(
  { message, sentIndex, deliveries: reports }: MessagePath,
  graph: HopGraph,
): Pick<TracedMessage, 'path' | 'untilAnswer'> {
  const firstReports = new Map(reports.toReversed().map(({ node, index }) => [node, index]));
  const deliveries = [...firstReports].flatMap(([node, index]) => (graph.isFreshClient(node) ? [] : index));
  const answer = graph.entries.findIndex((entry) => isObservation(entry, 'outcome') && entry.detail[1] === message.id);
  const endIndex = deliveries.reduce((last, index) => Math.max(last, index), Math.max(sentIndex, answer));
  const path = graph.entries.slice(sentIndex, endIndex + 1);
  return { path, untilAnswer: answer < sentIndex ? path : graph.entries.slice(sentIndex, answer + 1) };
}
