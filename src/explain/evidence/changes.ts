/** Finds out whether a missed edit has reached the client. */
import { itemAt } from '../../base/lists.ts';
import type { Violation } from '../../contract/index.ts';
import { mentions } from '../trace/mentions.ts';
import { type Evidence, type Explanation, withFacts } from './explanation.ts';
import type { Trail } from './trails.ts';

export function explainDivergence({ trails }: Evidence, violation: Violation, trail: Trail): Explanation {
  const { check, related = '', event, description } = violation;
  const victim = itemAt(violation.nodes, 0);
  if (victim === trail.sender) return {};
  // The users of one process may share a connection.
  if (check !== 'edit-missed' || trails.isUnreadable || trails.processOf(victim) !== victim) return {};
  // An edit has the id of its message too.
  const carriers = trail.carriers.filter(({ content }) => mentions(content, related));
  const endIndex = trails.endOfWait(victim, event);
  const carrier = carriers.find(({ to, readIndex = endIndex }) => to === victim && readIndex < endIndex);
  if (carrier === undefined) return {};
  // An edit that comes too late is a finding when the client shows it.
  const reports = trail.reports.filter(({ node, index }) => node === victim && index < endIndex);
  const before = reports.findLast(({ index }) => index < carrier.index)?.message.bytes;
  const after = reports.at(-1)?.message.bytes;
  if (before !== undefined && after !== undefined && Buffer.compare(before, after) !== 0) return {};
  const fact = `${trails.nameOf(victim)} has read that edit from ${trails.nameOf(carrier.from)}`;
  return { describe: () => withFacts(description, fact) };
}
