/** Text that all reports share: the headline of a finding, the counts of messages, and the guarantees. */
import { type FindingKind, findingKinds, type Guarantees, isAtomicBroadcast } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';
import { type Colors, formatCount } from './format.ts';

type Counts = RunResult['counts'];

export interface ReportedFinding {
  readonly kind?: FindingKind | undefined;
  readonly property: string;
  readonly check: string;
  readonly description: string;
  /** For the kind `not-delivered`: the name of the client that lacks the message. */
  readonly missedBy?: string | undefined;
}

/** Titles by `property/check`, where the kind of finding would be too vague. */
const titlesOfChecks = new Map([
  ['all-or-nothing/applied-before-durable', 'applied before it was durable'],
  ['all-or-nothing/delivered-before-durable', 'delivered before it was durable'],
  ['persisted/accepted-before-durable', 'confirmed before it was durable'],
  ['contract/threw', 'crashed'],
]);

/** `lost`, `not delivered to c2`. A finding without a kind has the name of its check: `property/check`. */
export function findingTitle({ kind, property, check, missedBy }: ReportedFinding): string {
  const signature = `${property}/${check}`;
  if (kind === 'not-delivered' && missedBy !== undefined) return `not delivered to ${missedBy}`;
  return titlesOfChecks.get(signature) ?? (kind === undefined ? signature : kindInWords(kind));
}

/** `✗ duplicated  c1 got c2-4 twice   (exactly-once)` */
export function findingHeadline(finding: ReportedFinding, colors: Colors): string {
  const property = finding.kind === undefined ? '' : `   ${colors.faint(`(${finding.property})`)}`;
  return `${colors.bad(`✗ ${findingTitle(finding)}`)}  ${finding.description}${property}`;
}

const alwaysCounted: readonly FindingKind[] = ['lost', 'duplicated', 'out-of-order'];

/** `40 sent, 40 confirmed: 1 lost, 0 duplicated, 0 out of order; tolerated: 3 duplicated` */
export function countsLine({ sent, confirmed, violated, tolerated }: Counts): string {
  // "0 duplicated" would contradict the tolerated duplicates.
  const kinds = findingKinds.filter((kind) => violated[kind] || (alwaysCounted.includes(kind) && !tolerated[kind]));
  const anomalies = [listCounts(kinds, violated), toleratedText(tolerated)].filter(Boolean).join('; ');
  return `${formatCount(sent)} sent, ${formatCount(confirmed)} confirmed: ${anomalies}`;
}

/** `tolerated: 3 duplicated`. Empty if there were none. */
export function toleratedText(tolerated: Counts['tolerated']): string {
  const kinds = findingKinds.filter((kind) => tolerated[kind]);
  return kinds.length === 0 ? '' : `tolerated: ${listCounts(kinds, tolerated)}`;
}

export function totalCounts(all: readonly Counts[]): Counts {
  const sum = (of: (counts: Counts) => number | undefined) => all.reduce((total, each) => total + (of(each) ?? 0), 0);
  const byKind = (key: 'violated' | 'tolerated') =>
    Object.fromEntries(findingKinds.map((kind) => [kind, sum((each) => each[key][kind])]));
  return {
    sent: sum(({ sent }) => sent),
    confirmed: sum(({ confirmed }) => confirmed),
    violated: byKind('violated'),
    tolerated: byKind('tolerated'),
  };
}

function listCounts(kinds: readonly FindingKind[], counts: Counts['violated']): string {
  return kinds.map((kind) => `${formatCount(counts[kind] ?? 0)} ${kindInWords(kind)}`).join(', ');
}

function kindInWords(kind: FindingKind): string {
  return kind.replaceAll('-', ' ');
}

const receivers = { members: 'to all members', connected: 'to connected clients', one: 'to one consumer' };

/** The guarantees in words: `at-least-once, per-sender order, to all members, persisted`. */
export function guaranteesText(guarantees: Guarantees): string {
  const { delivery, order, to, persisted } = guarantees;
  const parts = [
    delivery,
    `${order === 'none' ? 'any' : order} order`,
    receivers[to],
    persisted ? 'persisted' : 'not persisted',
  ];
  return `${isAtomicBroadcast(guarantees) ? 'atomic broadcast: ' : ''}${parts.join(', ')}`;
}

/** Whether these runs tested persistence. Empty if it is not claimed. */
export function persistenceText(all: readonly RunResult['persistence'][]): string {
  const tested = all.filter((each) => each === 'tested').length;
  const inRuns = tested === all.length ? '' : ` in ${formatCount(tested)} of ${formatCount(all.length)} runs`;
  if (tested > 0) return `persistence was tested${inRuns}`;
  if (all.includes('untestable')) return 'persistence could not be tested: nothing was read back after a restart';
  return all.includes('not-exercised')
    ? 'persistence was not exercised: no server restarted while it had to keep a message'
    : '';
}
