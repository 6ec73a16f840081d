/**
 * Adds message edits and deletions to another test, by substituting them for some of that test's messages. Edits and
 * deletions are thus tested under each fault, for example while a receiver is offline, restarts, or loads its history.
 * Each message gets only one pattern (a short sequence of edits and deletions), because a later edit would hide that a
 * receiver has missed an earlier one.
 */
import { itemAt } from '../../../base/lists.ts';
import type { Broadcasts, MessageChange, Script, ScriptOperation, ScriptTime } from '../script.ts';
import type { Test } from './combine.ts';
import type { Context, PlanGenerator } from './define.ts';
import type { ProfiledSystem } from './system.ts';

export const changes: PlanGenerator = {
  name: 'changes',
  seededBug: 'a catch-up returns new messages, but not edits or deletions of old ones',
  classes: [],
};

interface Pattern {
  /**
   * The edits and deletions to make before the test starts. If this is set, the message itself is also sent and
   * delivered before the test starts.
   */
  readonly earlier?: readonly MessageChange[];
  /**
   * The edits and deletions to make back to back during the test. If `earlier` is unset, the message itself is sent
   * just before them, so receivers may not have it yet.
   */
  readonly now: readonly MessageChange[];
}

/**
 * The sequences of edits and deletions that a message can get. Their number is prime, so that cycling through them
 * gives every sender every sequence.
 */
const patterns: readonly Pattern[] = [
  { earlier: [], now: ['edit'] },
  { earlier: [], now: ['delete'] },
  { now: ['edit'] },
  { earlier: ['edit'], now: ['edit', 'edit', 'edit'] },
  { now: ['delete'] },
  { earlier: [], now: ['edit', 'delete'] },
  { now: ['edit', 'delete'] },
];

/**
 * Senders make one edit and one deletion before any fault. These changes show that editing and deleting work at all,
 * and they must survive every later fault.
 */
const firstPatterns: readonly Pattern[] = [
  { earlier: ['edit'], now: [] },
  { earlier: ['delete'], now: [] },
];

/**
 * Sending a message and editing or deleting it (one pattern) takes about three requests. All patterns of a test
 * together may cost `maxEvents` simulator events.
 */
const requestsPerPattern = 3;
const maxEvents = 4_000;
const minPatterns = patterns.length;
const maxPatterns = 40;
const maxFirstSenders = 3;

/**
 * A single message that a test would send, and that an edit or deletion may replace. `seriesCount` is the length of the
 * message series that it belongs to.
 */
type Slot = Broadcasts & ScriptTime & { readonly seriesCount: number };

export function hasChanges(system: ProfiledSystem): boolean {
  return system.talkers.some(({ client }) => patternsOf(client, patterns, system).length > 0);
}

export function withChanges(test: Test): Test {
  return {
    ...test,
    name: `${test.name}+${changes.name}`,
    row: changes.name,
    generators: [...test.generators, changes],
    write: (context) => writeWithChanges(context, test),
  };
}

function patternsOf(client: string, all: readonly Pattern[], system: ProfiledSystem): readonly Pattern[] {
  // A virtual user is not in the system profile, so assume that it handles the same requests as the first client.
  const { requests = [] } = system.node(client) ?? system.clients[0] ?? {};
  return all.filter(({ earlier = [], now }) => [...earlier, ...now].every((kind) => requests.includes(kind)));
}

/**
 * Writes the test, with edits and deletions in place of some messages. The test is first written into a throwaway
 * script, to learn which messages must be sent before it begins.
 */
function writeWithChanges(given: Context, test: Test): void {
  const { script, parameters, system } = given;
  // The further messages of a load would get no changes.
  const context = { ...given, parameters: { ...parameters, load: maxPatterns } };
  const draft = script.draft();
  test.write({ ...context, script: draft });
  const slots = slotsOf(draft.operations);
  const chosen = choosePatterns(slots, context);
  const slotsBySender = new Map(Array.from(chosen.keys(), (slot) => [slot.client, slot]));
  const firsts = [...slotsBySender.values()]
    .slice(0, maxFirstSenders)
    .flatMap((slot) => patternsOf(slot.client, firstPatterns, system).map((each) => [slot, each] as const));
  // Send the messages in reverse order, so that the test edits or deletes the newest messages first. Even a client that
  // keeps only its last few messages still has those.
  const older = [...[...chosen].reverse(), ...firsts].filter(([, { earlier }]) => earlier !== undefined);
  const names = new Map<Slot, string>();
  for (const [slot, { earlier = [], now }] of older) {
    const name = script.sendNamed({ client: slot.client, room: slot.room });
    for (const kind of earlier) script.request({ kind, client: slot.client, name });
    if (now.length > 0) names.set(slot, name);
    script.waitTrips(1 + earlier.length);
  }
  script.until('delivered');
  // A service may update its caches and snapshots with a delay. Wait until they contain the messages sent so far, so
  // that the test's edits and deletions make them stale.
  script.wait(parameters.shortUs);
  script.nextPhase();
  const earlierPhases = script.phases.length;
  const moved = (slot: Slot) => ({ ...slot, phase: earlierPhases + slot.phase });
  const count = script.operations.length;
  test.write(context);
  // Keep a long series as one operation, because listing each of its messages would bloat the scenario.
  const kept = script.operations.splice(count).filter((each) => each.kind !== 'broadcast' || each.count > maxPatterns);
  const unchanged = slots.filter((slot) => !chosen.has(slot) && slot.seriesCount <= maxPatterns);
  script.operations.push(...kept, ...unchanged.map(moved));
  for (const [slot, pattern] of chosen)
    script.at(moved(slot), () => writePattern(script, slot, pattern, names.get(slot)));
}

function writePattern(script: Script, slot: Slot, { now }: Pattern, earlierName: string | undefined): void {
  const name = earlierName ?? script.sendNamed(slot, slot);
  for (const kind of now) script.request({ kind, client: slot.client, name });
}

function slotsOf(operations: readonly ScriptOperation[]): readonly Slot[] {
  const slots = operations.flatMap((series) => {
    if (series.kind !== 'broadcast') return [];
    return Array.from({ length: series.count }, (_, nth) => ({
      ...series,
      count: 1,
      seriesCount: series.count,
      atUs: series.atUs + nth * series.everyUs,
      trips: series.trips + nth * series.everyTrips,
    }));
  });
  return slots.sort((one, other) => one.phase - other.phase || one.atUs - other.atUs || one.trips - other.trips);
}

/**
 * Chooses which of a test's messages to edit or delete, evenly spread and in time order, and a pattern of edits and
 * deletions for each. The last message is always chosen, because the test's fault often targets it.
 */
function choosePatterns(slots: readonly Slot[], { script, parameters, system }: Context): ReadonlyMap<Slot, Pattern> {
  const able = slots.filter(({ client }) => patternsOf(client, patterns, system).length > 0);
  const affordable = Math.floor(parameters.messagesFor(maxEvents) / requestsPerPattern);
  const count = Math.min(able.length, Math.max(minPatterns, Math.min(maxPatterns, affordable)));
  return new Map(
    Array.from({ length: count }, (_, nth) => {
      const slot = itemAt(able, Math.ceil(((nth + 1) * able.length) / count) - 1);
      // If a message is large or has special characters, sending it is the point of the test. So do not move it before
      // the test: use only the patterns that edit or delete it while it is in flight.
      const fitting = patterns.filter(({ earlier }) => !script.isSpecial(slot) || earlier === undefined);
      const own = patternsOf(slot.client, fitting, system);
      return [slot, itemAt(own, (count - 1 - nth) % own.length)] as const;
    }),
  );
}
