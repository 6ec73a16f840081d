/**
 * Lists the tests that were shortened or dropped because of the system's measured costs or the scenario's limits, so
 * that a passing search does not appear to cover them. Faults that `chaos` or `model` exclude are the user's choice,
 * and are not listed.
 */

import { groupBy, itemAt } from '../../base/lists.ts';
import type { CaseBuilder } from './case-builder.ts';
import type { Kind } from './generators/order.ts';
import { omittedRaces } from './generators/races.ts';
import { hasCallback, namedInstancesOf } from './generators/subjects.ts';
import type { ProfiledSystem } from './generators/system.ts';
import { maxBytesOf } from './generators/traffic.ts';
import { largeBytesOf, maxLargeBytes, shorteningsOf } from './parameters.ts';

/** Returns one report line for each part of the test plan that was shortened or left out. */
export function omissionsOf(builder: CaseBuilder, kinds: readonly Kind[]): readonly string[] {
  const { system } = builder;
  return [
    ...shorteningsOf(system),
    ...omittedSizes(system),
    ...omittedRooms(system),
    ...omittedRaces(system),
    ...omittedSteps(system),
    ...omittedInstances(system),
    ...omittedHandlers(system),
    ...(system.pages.length > 0 ? ['browser clients get fewer smoke tests, and no test waits for their timers'] : []),
    ...beyondLimits(builder, kinds),
  ];
}

function omittedSizes(system: ProfiledSystem): readonly string[] {
  const maxBytes = largeBytesOf(system.profile);
  const wantedBytes = Math.min(maxLargeBytes, maxBytesOf(system));
  return maxBytes < wantedBytes ? [`tests with large messages use ${maxBytes} bytes instead of ${wantedBytes}`] : [];
}

function omittedRooms({ rooms, stated, isQueue, takesAnyRoom, profile }: ProfiledSystem): readonly string[] {
  if (rooms.length > 1 || stated.rooms || isQueue) return [];
  if (!takesAnyRoom) return ['no second room: the clients do not subscribe to rooms that tutti chooses'];
  return profile.keepsRoomsApart ? [] : ['no second room: no run has shown that the service keeps rooms apart'];
}

function omittedSteps({ profile }: ProfiledSystem): readonly string[] {
  const { messageSteps, reconnectSteps, bootSteps, stepTotals } = profile;
  const paths = [
    { name: 'a message', count: messageSteps.length, total: stepTotals.message },
    { name: 'a reconnect', count: reconnectSteps.length, total: stepTotals.reconnect },
    { name: 'the boot', count: bootSteps.length, total: stepTotals.boot },
  ];
  const samples = paths
    .filter(({ count, total }) => count < total)
    .map(({ name, count, total }) => `${count} of ${total} in ${name}`);
  return [
    ...(messageSteps.length === 0 ? ["no faults at a message's sends and disk calls: the profiling run saw none"] : []),
    ...(samples.length > 0 ? [`faults hit only a sample of the sends and disk calls: ${samples.join(', ')}`] : []),
  ];
}

function omittedInstances(system: ProfiledSystem): readonly string[] {
  return groupBy([...system.servers, ...system.peers], ({ program }) => program).flatMap((instances) => {
    const { program } = itemAt(instances, 0);
    const count = namedInstancesOf(instances).length;
    return count < instances.length ? `only ${count} instances of ${program} are tested individually` : [];
  });
}

function omittedHandlers(system: ProfiledSystem): readonly string[] {
  if (!system.allows('handler-errors')) return [];
  const receivers = system.clients.filter(({ hasDelivered }) => hasDelivered);
  const programs = groupBy(receivers, ({ program }) => program).filter((instances) => !instances.some(hasCallback));
  return programs.map(
    ([{ program }]) =>
      `no handler throws in ${program}: that needs single messages through \`deliver\` of tutti's current library`,
  );
}

function beyondLimits(builder: CaseBuilder, kinds: readonly Kind[]): readonly string[] {
  const all = kinds.flatMap(({ tests }) => tests);
  const [first, ...others] = all.filter((test) => !builder.isWithinLimits(test));
  if (first === undefined) return [];
  const names = others.length === 0 ? first.name : `${first.name} and ${others.length} more`;
  return [`\`limits\` are too low to run ${names}`];
}
