/** Summarizes what the final reads at the end of a run have checked, and what they have not. */
import { changeKinds } from '../../contract/index.ts';
import type { Execution } from '../execution.ts';
import type { FinalReads } from '../result.ts';

export function finalReadsOf({ phases, checker, simulator, scenario, sparedVolumes }: Execution): FinalReads | null {
  const { finalReads, quietUs = 0 } = phases;
  if (!finalReads.hasBegun) return null;
  const { messages } = checker;
  const restarted = messages.queries.restartedServers;
  const servers = simulator.participants.filter(({ spec }) => spec.role !== 'client');
  // Leave out one-off jobs that have completed, such as a migration, because they store no messages.
  const others = servers.filter(({ id, spec }) => !restarted.has(id) && !spec.program?.hasCompleted);
  const instances = (isRead: boolean) => servers.filter(({ id }) => finalReads.instances.get(id) === isRead);
  const lacksRead = messages.queries.isHistoryUnchecked || finalReads.crash === 'unread';
  const isDefined = (kind: string) =>
    simulator.participants.some(({ spec }) => spec.program?.handledRequests.has(kind));
  const spared = sparedVolumes();
  return {
    quietUs,
    isHistoryUnchecked: scenario.guarantees.history !== 'none' && lacksRead,
    states: finalReads.states,
    undefinedChanges: scenario.guarantees.to === 'one' ? [] : changeKinds.filter((kind) => !isDefined(kind)),
    instancesRead: instances(true).map(({ name }) => name),
    instancesNotRead: instances(false).map(({ name }) => name),
    hasCrashedServers: finalReads.crash !== 'none',
    restarted: servers.filter(({ id }) => restarted.has(id)).map(({ name }) => name),
    notRestarted: others.map(({ name }) => name),
    ...(spared.length > 0 && { sparedVolumes: spared }),
  };
}
