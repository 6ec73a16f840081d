/** Adds the facts of the trace to the headline of an exit or a stuck run. */

import { itemAt, partitionPoint } from '../../base/lists.ts';
import type { Violation } from '../../contract/index.ts';
import type { Trace } from '../../run/trace.ts';
import { firstStalledMessage } from '../trace/stalled-message.ts';
import { type Evidence, type Explanation, withFacts } from './explanation.ts';
import { describeWay } from './missing.ts';
import type { Trail } from './trails.ts';

export function explainStall(evidence: Evidence, violation: Violation): Explanation {
  const { trails } = evidence;
  const { description, nodes, event, messageId } = violation;
  const victim = itemAt(nodes, 0);
  if (!trails.isClient(victim)) return explainExit(evidence, violation);
  const describe = () => {
    const untilIndex = trails.endOfWait(victim, event);
    const id = messageId ?? firstStalledMessage(trails.entries.slice(0, untilIndex), victim, true);
    const trail = id === undefined ? undefined : trails.byId.get(id);
    if (trail === undefined) return description;
    if (messageId !== undefined || !evidence.reconnects.isAround(trail, victim, untilIndex))
      return withFacts(description, describeWay(evidence, { trail, victim, untilIndex }));
    // A message that was under way when a connection broke does not show why no later one arrives.
    const isOwed = ({ sentIndex, room, sender }: Trail) =>
      sentIndex < untilIndex && room === trail.room && sender !== victim;
    const latest = [...trails.byId.values()].findLast(isOwed) ?? trail;
    const way = describeWay(evidence, { trail: latest, victim, untilIndex });
    if (evidence.reconnects.isAround(latest, victim, untilIndex)) return withFacts(description, way);
    return withFacts(description, `${trails.nameOf(victim)} had reconnected`, way);
  };
  return { describe };
}

export function explainExit({ trace }: Evidence, violation: Violation): Explanation {
  return { describe: () => withFacts(violation.description, describeFrame(trace, violation)) };
}

/** The innermost frame of the node's last exit, unless the description has it. */
function describeFrame({ entries }: Trace, { nodes, event, where, description }: Violation): string | undefined {
  for (let index = partitionPoint(entries, (entry) => entry.event <= event) - 1; index >= 0; index--) {
    const exit = itemAt(entries, index);
    if (exit.what !== 'exit-reason' || exit.node !== nodes[0]) continue;
    const isNamed = where !== undefined && description.includes(where);
    return isNamed || exit.frame === undefined ? undefined : `the error comes from ${exit.frame}`;
  }
  return undefined;
}
