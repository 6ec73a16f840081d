/**
 * Rule 3: the few commands next to the path, a fault, a reconnect or the violation. They show causes that lack the
 * message's text, such as a wrong cursor, an early acknowledgement, or a subscription that is not renewed.
 */

import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { deliveredId } from '../../simulator/index.ts';
import { idFinder } from '../trace/mentions.ts';
import type { Exchange } from '../trace/traffic/decoder.ts';
import { isBetween, type Transfer } from '../trace/transfers.ts';
import { type FaultLine, nearestOutages } from './fault-lines.ts';
import type { HealthyTraffic } from './healthy-traffic.ts';
import { connectionEnd, endOfConnection, isWitness, type Path, usualRoute } from './path-lines.ts';
import { firstAndLast, formatTime, indicesOf, type Line, Rank, type Story } from './story.ts';
import { type Command, commandsOf, isHeartbeat, promptUs, shapeOf, textOf, transferLine } from './transfer-text.ts';

type Hop = readonly [from: NodeId, to: NodeId];

/**
 * The two hops on which the story most likely went wrong: those that the message took twice or did not complete, then
 * the last ones that it took.
 */
export function suspectHops(story: Story, path: Path | undefined): readonly Hop[] {
  const { entries, transfers, finding, victim, isMissing, isClient } = story;
  const lastDelivery = entries.findLast((entry) => entry.node === victim && deliveredId(entry) !== undefined);
  const usual = isMissing ? usualRoute(story) : [];
  const taken = path?.main.filter((each) => !isWitness(story, path, each)) ?? [];
  const carriers = path?.carriers ?? [];
  const isBroken = ({ from, to }: Transfer) => {
    const attempts = carriers.filter((each) => each.from === from && each.to === to);
    if (!isMissing) return attempts.length > 1;
    const hasMessage = attempts.length > 0 || carriers.some((each) => each.to === from && each.readIndex !== undefined);
    return hasMessage && attempts.every(({ readIndex }) => readIndex === undefined);
  };
  const known = [...taken, ...usual];
  // The final reader only shows a loss.
  const isReader =
    finding.kind === 'lost' &&
    lastDelivery === undefined &&
    entries.some(({ name, node }) => name === 'readReturned' && node === victim);
  const toVictim = isReader ? [] : [...transfers, ...known].filter(({ to }) => to === victim).slice(-1);
  const hasArrived = carriers.some(({ to }) => isClient(to) && to !== path?.sender);
  const rest = hasArrived ? [...toVictim, ...taken.toReversed()] : [...taken.toReversed().slice(0, 1), ...toVictim];
  const ordered = [...known.filter(isBroken), ...rest].map(({ from, to }): Hop => [from, to]);
  return groupBy(ordered, (hop) => hop.toSorted().join())
    .map(([hop]) => hop)
    .slice(0, 2);
}

/** The last input that a program has read, if it exits by itself at once. */
export function inputsBeforeExits(story: Story, faults: readonly FaultLine[]): readonly Line[] {
  const { entries, transfers } = story;
  const exits = firstAndLast(faults.filter(({ isOwnExit }) => isOwnExit)).map(({ index }) => index);
  const violations = indicesOf(story, ({ what }) => what === 'violation').slice(-1);
  return [...exits, ...violations].flatMap((exitIndex) => {
    const { node, atUs } = itemAt(entries, exitIndex);
    const isJustBefore = (index: number) => index < exitIndex && itemAt(entries, index).atUs === atUs;
    const input = transfers.findLast(
      ({ to, reads, connection }) => to === node && connection !== undefined && reads.some(isJustBefore),
    );
    return input === undefined ? [] : transferLine(story, input, Rank.important);
  });
}

/** The request whose reply a client still waits for when an outage hits it, such as a blocking read of a queue. */
export function pendingRequests(story: Story, faults: readonly FaultLine[]): readonly Line[] {
  const { entries, transfers, isMissing, isClient } = story;
  const outages = isMissing ? nearestOutages(faults) : [];
  return outages.flatMap(({ index: faultIndex }) => {
    const { node } = itemAt(entries, faultIndex);
    const own = transfers.filter(
      ({ index, from, to, connection }) => index < faultIndex && connection && [from, to].includes(node),
    );
    const isOpen = (last: Transfer) => {
      const endIndex = endOfConnection(story, last);
      return endIndex < 0 || endIndex > faultIndex;
    };
    const request = groupBy(own, ({ connection }) => connection)
      .map((ofConnection) => lastOf(ofConnection))
      .filter((last) => last.from === node && last.isRequest && commandsOf(story, last).some(mayGetReply))
      .sort((a, b) => b.index - a.index)
      .find(isOpen);
    return request === undefined || !isClient(node) ? [] : transferLine(story, request, Rank.important, 'no reply yet');
  });
}

function mayGetReply({ isHeartbeat, exchange }: Command): boolean {
  return !isHeartbeat && exchange?.expectsReply !== false;
}

/** Bare acknowledgements are short, and repeat on their connection. */
const routine = { maxCharacters: 24, minCount: 3 };

/** A handshake, with the subscriptions after it, has at most this many commands. */
const maxHandshakeCommands = 16;

/** Everything that the two nodes of a hop have said to each other, on all their connections. */
export class Conversation {
  readonly hop: Hop;
  readonly #story: Story;
  readonly #transfers: readonly Transfer[];
  /** The transfers that carry no message and are not routine. */
  readonly #commands: readonly Transfer[];
  /** The transfers that carry messages along the hop. */
  readonly #messages: readonly Transfer[];

  constructor(story: Story, hop: Hop) {
    this.hop = hop;
    this.#story = story;
    this.#transfers = story.transfers.filter((each) => isBetween(each, hop));
    this.#messages = this.#transfers.filter(({ from, ids }) => from === hop[0] && ids.length > 0);
    const bare = this.#transfers.filter(({ ids }) => ids.length === 0);
    const isRoutine = (same: readonly Transfer[]) => {
      const text = textOf(story, itemAt(same, 0));
      return (
        isHeartbeat(story, itemAt(same, 0)) || (text.length <= routine.maxCharacters && same.length >= routine.minCount)
      );
    };
    const routines = new Set(
      groupBy(bare, (each) => `${each.connection} ${textOf(story, each)}`)
        .filter(isRoutine)
        .flat(),
    );
    this.#commands = bare.filter((each) => !routines.has(each));
  }

  lines(path: Path | undefined, faults: readonly FaultLine[], healthy: HealthyTraffic): readonly Line[] {
    const outages = nearestOutages(faults);
    const reconnects = this.#reconnects(path, outages).filter(({ index }) => index > healthy.bootEndIndex);
    const nearby = [
      ...reconnects.flatMap((start, nth) => this.#handshakeLines(start, Rank.important + nth)),
      ...(path === undefined ? [] : this.#nextToPath(path)),
    ];
    // After the next healthy message, the two have moved on.
    const isCurrent = ({ index }: Line) => healthy.isSuspect(index) || index < (path?.sentIndex ?? 0);
    return [
      ...(this.#story.isMissing || !path?.main.length ? this.#nextToViolation() : []),
      ...nearby.filter(isCurrent),
    ];
  }

  /** If a client is stuck: the message before the stall, the end of its connection, and an unanswered request. */
  lastWords(path: Path | undefined): readonly Line[] {
    const story = this.#story;
    if (story.finding.kind !== 'stuck' || !story.isClient(story.victim)) return [];
    const message = this.#messages.findLast(({ index }) => path === undefined || index < path.sentIndex);
    const last = this.#commands.at(-1);
    const isUnanswered =
      last?.isRequest &&
      last.readIndex !== undefined &&
      !this.#transfers.some((each) => each.index > last.index && each.ids.length > 0);
    return [
      ...(message === undefined ? [] : [transferLine(story, message, Rank.important)]),
      ...(message === undefined ? [] : connectionEnd(story, message, Rank.important)),
      ...(isUnanswered ? [transferLine(story, last, Rank.important, 'no reply')] : []),
    ];
  }

  /** The transfer that exposes a skip, and the message before it. Or the transfer that the violating event has read. */
  #nextToViolation(): readonly Line[] {
    const { finding, entries, isMissing, isClient } = this.#story;
    const { related, event } = finding;
    const nth = this.#messages.findIndex(({ ids, readIndex = -1 }) =>
      isMissing ? ids.includes(related ?? '') : entries[readIndex]?.event === event,
    );
    const exposing = this.#messages[nth];
    if (exposing === undefined || (isMissing && isClient(exposing.from))) return [];
    const previous = isMissing
      ? this.#messages
          .slice(0, nth)
          .filter(({ readIndex }) => readIndex !== undefined)
          .slice(-1)
      : [];
    // The request for the exposing transfer has the cursor.
    const [request, ...others] = this.#exchangeOf(exposing);
    return [...this.#lines([exposing, request, ...previous], Rank.important), ...this.#lines(others, Rank.useful)];
  }

  /** The commands around each transfer of the message. If it did not take this hop, the requests of that time. */
  #nextToPath({ main, carriers, sentIndex }: Path): readonly Line[] {
    const [from, to] = this.hop;
    const taken = main.filter((each) => isBetween(each, this.hop));
    // The commands around a message that arrives once do not explain its order.
    const rank = this.#story.followed.length > 1 ? Rank.useful : Rank.important;
    const lines = taken.flatMap((each) => {
      const last = stepsAfter(this.#story, each)?.at(-1);
      const remarkOn = (command: Transfer) =>
        this.#story.isMissing && command === last?.transfer && last.expectsReply
          ? `no reply to #${last.id}`
          : undefined;
      return this.#exchangeOf(each).map((command, nth) =>
        transferLine(this.#story, command, rank + (nth >> 1), remarkOn(command)),
      );
    });
    if (!this.#story.isMissing || taken.some((each) => each.from === from)) return lines;
    const dueIndex = carriers.find((each) => each.to === from)?.readIndex ?? sentIndex;
    const next = this.hop.map((node) => this.#commands.find((each) => each.from === node && each.index > dueIndex));
    const previous = this.#commands.findLast((each) => each.from === to && each.index < dueIndex);
    return [...lines, ...this.#lines([next[1]], Rank.important), ...this.#lines([previous, next[0]], Rank.useful)];
  }

  /**
   * The commands that belong to a transfer, the closest first. Without the id of an exchange, a request
   * has its reply and the next exchange, such as a commit. A reply has its request and the reaction.
   */
  #exchangeOf(transfer: Transfer): readonly Transfer[] {
    const { entries } = this.#story;
    const { index, readIndex = Number.POSITIVE_INFINITY, from, connection, isRequest } = transfer;
    const steps = stepsAfter(this.#story, transfer);
    if (steps !== undefined) return steps.slice(0, 3).map((step) => step.transfer);
    const bare = this.#transfers.filter(
      (each) => each.connection === connection && each.ids.length === 0 && !isHeartbeat(this.#story, each),
    );
    const answerTo = (writer: NodeId, afterIndex = Number.POSITIVE_INFINITY) =>
      bare.find((each) => each.from !== writer && each.index > afterIndex);
    const reactionTo = (writer: NodeId, afterIndex?: number) => {
      if (afterIndex === undefined) return undefined;
      const next = answerTo(writer, afterIndex);
      return next && itemAt(entries, next.index).atUs - itemAt(entries, afterIndex).atUs < promptUs ? next : undefined;
    };
    if (!isRequest) {
      const request = bare.findLast((each) => each.from !== from && each.index < index);
      // In a stream of messages, the subscription is no request for this one.
      const isAnswered = this.#transfers.some(
        (each) =>
          each.connection === connection &&
          each.from === from &&
          each.ids.length > 0 &&
          each.index > (request?.index ?? 0) &&
          itemAt(entries, each.index).event < itemAt(entries, index).event,
      );
      return [isAnswered ? undefined : request, reactionTo(from, readIndex)].flatMap((each) => each ?? []);
    }
    const reply = answerTo(from, readIndex);
    const next = reply && reactionTo(reply.from, reply.readIndex);
    return [reply, next, next && answerTo(from, next.readIndex)].flatMap((each) => each ?? []);
  }

  /**
   * The first transfers of the two reconnects that matter most: those that bring the message, or follow an outage or
   * the message. A protocol has no connections, so it reconnects when an outage ends.
   */
  #reconnects(path: Path | undefined, outages: readonly FaultLine[]): readonly Transfer[] {
    const { finding, isMissing } = this.#story;
    if (this.#transfers.every(({ connection }) => connection === undefined))
      return outages.flatMap(
        ({ endIndex = Number.POSITIVE_INFINITY }) => this.#commands.find(({ index }) => index > endIndex) ?? [],
      );
    const starts = this.#connectionStarts();
    const after = (earlierIndex: number) => starts.find(({ index }) => index > earlierIndex);
    const sentIndex = path?.sentIndex ?? 0;
    const bringing = starts.filter(
      ({ index, connection }) => index > sentIndex && path?.main.some((each) => each.connection === connection),
    );
    const chosen = [
      ...bringing.toReversed(),
      isMissing ? after(sentIndex) : undefined,
      ...outages.toReversed().map(({ index }) => after(index)),
    ];
    const nearest = [...new Set(chosen.flatMap((each) => each ?? []))];
    return finding.kind === 'stuck' ? [...new Set([...nearest.slice(0, 1), ...starts.slice(-1)])] : nearest.slice(0, 2);
  }

  /**
   * The last and the longest request of a handshake usually have the subscription and the cursor. Also shows the reply,
   * and the server's own requests.
   */
  #handshakeLines(start: Transfer, rank: number): readonly Line[] {
    const story = this.#story;
    const requests = this.#requestsFrom(start, maxHandshakeCommands);
    const last = requests.at(-1);
    if (last === undefined) return this.#lines([start], rank);
    const { connection, readIndex } = last;
    const longest = requests.toSorted((a, b) => textOf(story, b).length - textOf(story, a).length)[0];
    const reply = this.#transfers.find(
      (each) => each.to === last.from && each.connection === connection && each.index > last.index,
    );
    // In a race with the message, it matters when the request takes effect.
    const [sent, read] = [last.index, readIndex ?? last.index].map((index) =>
      formatTime(itemAt(story.entries, index).atUs),
    );
    return [
      transferLine(story, last, rank, story.isMissing && read !== sent ? `read at ${read}` : undefined),
      ...this.#lines([longest, ...backendRequests(story, last)], rank),
      ...this.#lines(reply && !isHeartbeat(story, reply) ? [reply] : [], rank + Number(!story.isMissing)),
      ...this.#lines(requests.slice(-3), rank + 2),
    ];
  }

  /** The distinct requests from `start` until a message comes back. A handshake may use several connections. */
  #requestsFrom(start: Transfer, maxCommands: number): readonly Transfer[] {
    const end = this.#transfers.find(
      ({ index, ids, isRequest }) => index > start.index && ids.length > 0 && !isRequest,
    );
    const commands = this.#commands.filter(({ index }) => index > start.index && index < (end?.index ?? index + 1));
    const requests = [start, ...commands].slice(0, maxCommands).filter(({ isRequest }) => isRequest);
    return groupBy(requests, (each) => shapeOf(textOf(this.#story, each))).map(([first]) => first);
  }

  /** The first transfer of each connection. A connection that begins with an HTTP upload is no subscription. */
  #connectionStarts(): readonly Transfer[] {
    const starts = groupBy(this.#transfers, ({ connection }) => connection).map(([first]) => first);
    return starts.filter((each) => each.ids.length === 0 || !commandsOf(this.#story, each).some(({ http }) => http));
  }

  #lines(transfers: readonly (Transfer | undefined)[], rank: number): readonly Line[] {
    return transfers.flatMap((each) => (each === undefined ? [] : transferLine(this.#story, each, rank)));
  }
}

/** The later steps of the exchange that carries a followed message. Undefined if the exchange has no id. */
export function stepsAfter(
  story: Story,
  transfer: Transfer,
): readonly (Exchange & { transfer: Transfer })[] | undefined {
  const own = commandsOf(story, transfer);
  const idsIn = idFinder(story.followed);
  // AMQP has the delivery tag in the frame before the text.
  const nth = own.findIndex(({ text }) => idsIn(text).length > 0);
  const id = own.slice(0, Math.max(0, nth) + 1).findLast(({ exchange }) => exchange)?.exchange?.id;
  if (id === undefined) return undefined;
  const steps = [];
  for (const each of story.transfers) {
    if (each.index <= transfer.index || !isBetween(each, [transfer.from, transfer.to])) continue;
    for (const { exchange } of commandsOf(story, each)) {
      if (exchange?.id !== id) continue;
      steps.push({ ...exchange, transfer: each });
      // A later exchange may use the id again.
      if (!exchange.expectsReply) return steps;
    }
  }
  return steps;
}

/** The first commands that a server sends to a database or a broker when it has read a request. */
function backendRequests(story: Story, { to, readIndex }: Transfer): readonly Transfer[] {
  const { transfers, entries } = story;
  if (readIndex === undefined) return [];
  const isSoon = (index: number) =>
    index > readIndex && itemAt(entries, index).atUs < itemAt(entries, readIndex).atUs + promptUs;
  const caused = transfers.filter(
    ({ index, from, isRequest, ids }) => from === to && isRequest && ids.length === 0 && isSoon(index),
  );
  return groupBy(caused, (each) => shapeOf(textOf(story, each)))
    .map(([first]) => first)
    .slice(0, 3);
}
