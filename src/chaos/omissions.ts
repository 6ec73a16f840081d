/**
 * Names the tests that the profile or a limit has taken from a plan, so that a pass does not seem to cover them. Faults
 * that `chaos` or `model` exclude are the user's choice, and are not listed.
 */
import type { Generator } from './generator.ts';
import type { System } from './situations/system.ts';

/** One line for each omission, with its reason. */
export function omissionsOf(generator: Generator): readonly string[] {
  const { system } = generator;
  return [...omittedRooms(system), ...beyondLimits(generator)];
}

function omittedRooms({ rooms, stated, isQueue, takesAnyRoom, profile }: System): readonly string[] {
  if (rooms.length > 1 || stated.rooms || isQueue) return [];
  if (!takesAnyRoom) return ['a second room: tutti cannot choose the rooms of these clients'];
  return profile.keepsRoomsApart ? [] : ['a second room: no run has shown that the service keeps rooms apart'];
}

function beyondLimits(generator: Generator): readonly string[] {
  const all = generator.allKinds.flatMap(({ situations }) => situations);
  const [first, ...others] = all.filter((situation) => !generator.isWithinLimits(situation));
  if (first === undefined) return [];
  const names = others.length === 0 ? first.name : `${first.name} and ${others.length} more`;
  return [`${names}: beyond \`limits.virtual\` or \`limits.events\``];
}
