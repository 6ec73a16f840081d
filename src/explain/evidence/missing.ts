/** Explains a message that is lost or not delivered. */

import { printable } from '../../base/escape.ts';
import { itemAt } from '../../base/lists.ts';
import type { Violation } from '../../contract/index.ts';
import type { DiskFate, Weakness } from './disks.ts';
import { type Evidence, type Explanation, withFacts } from './explanation.ts';
import { describeDrop, describeHolder, droppingRead, lastHolder, type Miss } from './last-holder.ts';
import { lastReadBy, type Report, type Trail, type Trails } from './trails.ts';

const weaknesses: Readonly<Record<Weakness, string>> = {
  'unsynced-name': 'whose name was not synced',
  'failed-sync': 'whose sync had failed',
  'renamed-before-sync': 'that was renamed before its sync',
};

export function explainMissing(evidence: Evidence, violation: Violation, whole: Trail): Explanation {
  const { trails } = evidence;
  const { nodes, kind, description, event } = violation;
  const victim = itemAt(nodes, 0);
  const untilIndex = trails.endOfWait(victim, event);
  // A later situation may bring the message. That must not change the headline.
  const arrivesLater = whole.reports.some(({ node, index }) => node === victim && index >= untilIndex);
  const isRepaired = arrivesLater && !trails.isNewReader(victim);
  const miss = { trail: isRepaired ? trailUntil(whole, untilIndex) : whole, victim, untilIndex };
  const [, copy] = nodes;
  if (trails.isNewReader(victim) && copy !== undefined) return {};
  if (kind === 'lost') {
    const fate = isRepaired ? undefined : evidence.disks.fateOf(whole.message.id);
    return explainLost(evidence, description, miss, fate);
  }
  return { describe: () => withFacts(description, describeWay(evidence, miss)) };
}

function trailUntil(trail: Trail, untilIndex: number): Trail {
  const isEarlier = ({ index }: { readonly index: number }) => index < untilIndex;
  return { ...trail, carriers: trail.carriers.filter(isEarlier), reports: trail.reports.filter(isEarlier) };
}

/** How far the message has come on its way to the victim. */
export function describeWay({ trails, reconnects }: Evidence, miss: Miss): string | undefined {
  const { trail, victim, untilIndex } = miss;
  const dropped = droppingRead(trails, miss);
  if (dropped !== undefined) return describeDrop(trails, trail, dropped);
  const hasGot = trail.reports.some(({ node }) => node === victim);
  if (hasGot || !trails.isClient(victim) || trails.isNewReader(victim)) return undefined;
  const holder = lastHolder(trails, miss);
  const way = holder && describeHolder(trails, miss, holder);
  if (!reconnects.isAround(trail, victim, untilIndex)) return way;
  return withFacts(`${trails.nameOf(victim)} reconnected at that time`, way);
}

function explainLost(evidence: Evidence, description: string, miss: Miss, fate: DiskFate | undefined): Explanation {
  const { trails } = evidence;
  const { reports, sender } = miss.trail;
  // A member may have got a message that its short list never showed.
  const isOnlyOfHistory = trails.isNewReader(miss.victim) && droppingRead(trails, miss) !== undefined;
  // A sender may show its message upon a mere confirmation. Only a stored message can have come back to it.
  const isDelivery = ({ node, index }: Report) =>
    node === sender
      ? fate?.state === 'stored' && lastReadBy(miss.trail, node, index) !== undefined
      : !trails.isNewReader(node);
  const wasDelivered = isOnlyOfHistory || reports.some(isDelivery);
  const crash = trails.crashOf(miss.victim);
  if (crash !== undefined && (fate === undefined || fate.state === 'stored')) {
    const fact = `${trails.nameOf(miss.victim)} crashed with ${printable(crash.detail)}`;
    return { describe: () => withFacts(description, fate && describeFate(trails, fate), fact) };
  }
  const describe = () => {
    const isTaken = fate?.state === 'power-loss' || fate?.state === 'disk-lost';
    // The reader is the first to show the loss only if no member has skipped the message.
    const way = wasDelivered && !trails.isNewReader(miss.victim) ? undefined : describeWay(evidence, miss);
    return withFacts(description, fate && describeFate(trails, fate), isTaken ? undefined : way);
  };
  return { describe };
}

/**
 * A duplicate or a wrong order may be a loss that a retry has covered up:
 *
 * 1. The server writes m1 without a sync, and sends it to c2.
 * 2. A power loss takes m1, before c1 has a confirmation.
 * 3. c1 retries. c2 gets m1 again, and the history has it in a later place.
 */
export function explainByLoss(
  { trails, disks }: Evidence,
  { description, atUs }: Violation,
  trail: Trail,
): Explanation | undefined {
  const { id } = trail.message;
  const loss = disks.lossOfLastCopy(id);
  if (loss === undefined || loss.atUs > atUs) return undefined;
  const wasPassedOn = trail.carriers.some(({ to, index }) => trails.isClient(to) && trails.timeOf(index) <= loss.atUs);
  if (!wasPassedOn) return undefined;
  const fact = `${id} was passed on, and then ${describeFate(trails, loss)}`;
  return { describe: () => withFacts(description, fact) };
}

function describeFate(trails: Trails, fate: DiskFate): string {
  if (fate.state === 'never-written') return 'no server has written it to a disk';
  const server = trails.nameOf(fate.node);
  if (fate.state === 'power-loss') {
    const file = fate.weakness === undefined ? fate.file : `${fate.file}, a file ${weaknesses[fate.weakness]}`;
    if (fate.isDirect) return `a power loss of ${server} took it from ${file}`;
    return `${server} discarded it after a power loss had damaged ${file}`;
  }
  if (fate.state === 'disk-lost') return `it was on the lost disk of ${server}`;
  if (fate.state === 'stored') return `the file ${fate.file} of ${server} still has it`;
  return `${server} wrote it to ${fate.file}, but no disk has it any more`;
}
