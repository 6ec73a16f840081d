/**
 * Rule 4: the commands and the output that differ from healthy traffic, because they are new or have stopped. The
 * deciding event often has no message text: a lock, an unsubscribe, a deleted consumer. No command is known by name.
 */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { isFault } from '../../simulator/index.ts';
import { isBetween } from '../trace/transfers.ts';
import { type Act, commandActsOf, connectionEndsOf, outputOf } from './acts.ts';
import type { FaultLine } from './fault-lines.ts';
import type { HealthyTraffic } from './healthy-traffic.ts';
import { stoppedActs } from './stopped-acts.ts';
import { formatTime, type Line, Rank, type Story } from './story.ts';
import { commandsOf, promptUs, shorten } from './transfer-text.ts';

const maxLines = 5;
const maxStoppedLines = 3;
const maxNamedNodes = 3;

/** So that one talkative node leaves room for the others. */
const maxNewLinesOfNode = 2;

/** A wait for a message lasts minutes. So long after the last step and fault, only an alarming act is news. */
const aftermathUs = 30_000_000;

/** Among many new acts, these come first. */
const alarming = /err|wa?rn|fail|unable|fatal|panic|exception|corrupt|truncat|invalid|drop|discard|refus|time.?out/i;

export interface Comparison {
  /** With all entries that were kept, because later messages may show healthy traffic. */
  readonly whole: Story;
  readonly healthy: HealthyTraffic;
  /** The nodes of the path. */
  readonly nodes: ReadonlySet<NodeId>;
  /** The entries that the story cannot do without. */
  readonly moments: readonly number[];
  readonly faults: readonly FaultLine[];
}

/** The most telling lines come first. */
export function unusualLines(story: Story, comparison: Comparison): readonly Line[] {
  const { whole, healthy, nodes, faults } = comparison;
  // A server off the path may have a say, such as the one with the locks. Another client has none.
  const isHeard = (node: NodeId) => nodes.has(node) || !story.isClient(node);
  const touchesPath = (one: NodeId, other: NodeId) => nodes.has(one) || nodes.has(other);
  const transfers = whole.transfers.filter(({ from, to }) => touchesPath(from, to));
  // Other clients close idle connections all the time.
  const isInvolved = (node: NodeId) => node === story.victim || !story.isClient(node);
  const ends = connectionEndsOf(whole).filter(
    ({ node, peer }) => touchesPath(node, peer) && [node, peer].every(isInvolved),
  );
  const acts = [...commandActsOf(whole, transfers), ...outputOf(whole, nodes), ...ends].sort(
    (a, b) => a.index - b.index,
  );
  const own = acts.filter(({ index, node, peer }) => index < story.entries.length && isHeard(node) && isHeard(peer));
  const isBooting = bootingTest(whole);
  const usual = new Set(acts.filter((act) => healthy.isHealthy(act.index) || isBooting(act)).map((act) => act.pattern));
  const stopped = stoppedLines(story, stoppedActs(story, own, faults));
  const suspects = own.filter(({ index, pattern }) => !usual.has(pattern) && healthy.isSuspect(index));
  return [...stopped, ...newLines(story, suspects, comparison)].slice(0, maxLines);
}

/** A client may still log in while the first message is under way. That ends with a fault, or a message between the two. */
function bootingTest({ entries, transfers }: Story): (act: Act) => boolean {
  const faultIndex = entries.findIndex(isFault);
  const carriers = groupBy(
    transfers.filter(({ ids }) => ids.length > 0),
    ({ from, to }) => `${from} ${to}`,
  );
  const firsts = carriers.map(([first]) => first);
  return ({ index, node, peer, transfer }) => {
    const isAfterFault = faultIndex >= 0 && index > faultIndex;
    const hasBegun = isAfterFault || firsts.some((first) => first.index < index && isBetween(first, [node, peer]));
    return transfer !== undefined && !hasBegun;
  };
}

/** One line for each pattern, at its last occurrence, also if several nodes have stopped. */
function stoppedLines(story: Story, histories: readonly (readonly Act[])[]): readonly Line[] {
  const lasts = groupBy(histories, (history) => lastOf(history).pattern).map((same) => {
    const acts = same.flat().sort((a, b) => a.index - b.index);
    const names = new Set(acts.map(({ node }) => story.nameOf(node)));
    const nodes = names.size > maxNamedNodes ? `${names.size} nodes` : [...names].sort().join(' and ');
    const who = names.size === 1 ? '' : ` at ${nodes}`;
    const remark = acts.length === 1 ? 'never repeated' : `stopped${who}: the last of ${acts.length} times`;
    return { act: lastOf(acts), remark };
  });
  return groupBy(lasts, ({ act }) => act.index)
    .slice(0, maxStoppedLines)
    .map((same) => lineOf(story, same, Rank.essential));
}

/** One line for each pattern, at its first occurrence. */
function newLines(story: Story, suspects: readonly Act[], { healthy, moments, faults }: Comparison): readonly Line[] {
  const timeOf = (index: number) => itemAt(story.entries, index).atUs;
  const shownFaults = faults.filter(({ rank }) => rank === Rank.essential);
  const anchors = [...moments, ...shownFaults.flatMap(({ index, endIndex = index }) => [index, endIndex])];
  const lastUs = Math.max(...anchors.map(timeOf)) + aftermathUs;
  const distanceOf = ({ index }: Act) => Math.min(...anchors.map((each) => Math.abs(timeOf(each) - timeOf(index))));
  // Without a message that arrived, the usual commands for a message would all count as new.
  const isJudged = (act: Act) => healthy.hasMessages || !answersMessage(story, act);
  const isTelling = (act: Act) => alarming.test(act.text) || (timeOf(act.index) <= lastUs && isJudged(act));
  const candidates = groupBy(suspects, ({ pattern }) => pattern)
    .filter(([first]) => !first.isHeartbeat && isTelling(first))
    .map((same) => {
      const [act] = same;
      const repeats =
        same.length === 1 ? '' : `; ${same.length} times, until ${formatTime(timeOf(lastOf(same).index))}`;
      return { act, remark: `new${repeats}`, isAlarming: alarming.test(act.text), distanceUs: distanceOf(act) };
    })
    .sort((a, b) => Number(b.isAlarming) - Number(a.isAlarming) || a.distanceUs - b.distanceUs);
  const ofEntries = groupBy(candidates, ({ act }) => act.index);
  const fitting = groupBy(ofEntries, ([{ act }]) => `${act.node} ${act.peer}`).flatMap((ofNode) =>
    ofNode.slice(0, maxNewLinesOfNode),
  );
  return ofEntries.filter((same) => fitting.includes(same)).map((same) => lineOf(story, same, Rank.important));
}

/** Whether the two ends of a command have just passed a message. */
function answersMessage({ transfers, entries }: Story, { index, node, peer }: Act): boolean {
  const sinceUs = itemAt(entries, index).atUs - promptUs;
  const last = transfers.findLast((each) => each.index < index && each.ids.length > 0 && isBetween(each, [node, peer]));
  return last !== undefined && itemAt(entries, last.index).atUs >= sinceUs;
}

/** The acts belong to one entry. Of a long write with many commands, the line has only the unusual ones. */
function lineOf(story: Story, remarked: readonly { act: Act; remark: string }[], rank: number): Line {
  const { act, remark } = itemAt(remarked, 0);
  const { index, node, peer, transfer } = act;
  if (transfer === undefined && peer !== 0) return { index, rank, text: `${act.text}  (${remark})` };
  const verb = transfer === undefined ? 'prints' : `sends to ${story.nameOf(peer)}`;
  const all = transfer === undefined ? [act.text] : commandsOf(story, transfer).map(({ text }) => text);
  const unusual = all.filter((text) => remarked.some((each) => each.act.text === text));
  const text = shorten(all.join('; ')) === all.join('; ') ? all.join('; ') : shorten(unusual.join('; '));
  return { index, rank, text: `${story.nameOf(node)} ${verb}: ${text}  (${remark})` };
}
