/** Says what the programs of an unfinished run are doing. */
import { printable } from '../base/escape.ts';
import { groupBy } from '../base/lists.ts';
import { namesOf } from '../simulator/diagnosis.ts';
import type { ProgramStatus, SimNode } from '../simulator/index.ts';
import type { SimNodes } from '../simulator/nodes/node.ts';

/** Nodes that do the same share a line. */
export function activitiesOf(nodes: SimNodes, standbyNodes: readonly SimNode[]): readonly string[] {
  const lines = nodes.flatMap((node) => {
    const program = node?.spec.program;
    if (node === undefined || program === undefined || node.runsOn !== node) return [];
    const isUnused = standbyNodes.includes(node) && node.incarnation === 0;
    return isUnused ? [] : [{ node, text: activityOf(node, program) }];
  });
  return groupBy(lines, ({ text }) => text).map((equal) =>
    printable(`${namesOf(equal.map(({ node }) => node))}: ${equal[0].text}`),
  );
}

function activityOf({ state, incarnation, spec: { role } }: SimNode, program: ProgramStatus): string {
  if (incarnation === 0) return 'has not started';
  if (state === 'paused') return 'is paused';
  if (state === 'down') return 'is down';
  if (!program.isRunning) return 'has ended';
  const lacksLogin = role === 'client' && !program.hasLoggedIn;
  return [
    program.activity(),
    ...(program.readyCheck !== undefined && !program.isReady ? [program.whyUnready] : []),
    ...(lacksLogin ? [program.lastFailure ?? 'has not logged in'] : []),
  ].join('; ');
}
