/** Sums up how far the end of a run has checked its programs. */
import type { Execution } from '../execution.ts';
import type { Audit } from '../result.ts';

export function auditOf({ phases: { quietUs }, checker, simulator, scenario, sparedVolumes }: Execution): Audit | null {
  if (quietUs === undefined) return null;
  const { messages, history } = checker;
  const isUnread = (room: string) => messages.committed(room).length > 0 && !history.finalReads.has(room);
  const { isHistoryPartial, isHistoryUnchecked } = messages.finalLists;
  const restarted = messages.restartedServers;
  const servers = simulator.participants.filter(({ spec }) => spec.role !== 'client');
  // A one-off job, such as a migration, keeps no messages.
  const others = servers.filter(({ id, spec }) => !restarted.has(id) && !spec.program?.hasCompleted);
  const spared = sparedVolumes();
  return {
    quietUs,
    isHistoryUnchecked:
      scenario.guarantees.history !== 'none' && (isHistoryUnchecked || [...messages.rooms.keys()].some(isUnread)),
    ...(isHistoryPartial && { isHistoryPartial }),
    restarted: servers.filter(({ id }) => restarted.has(id)).map(({ name }) => name),
    notRestarted: others.map(({ name }) => name),
    ...(spared.length > 0 && { sparedVolumes: spared }),
  };
}
