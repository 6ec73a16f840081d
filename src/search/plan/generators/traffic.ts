/** Plain traffic: tests without faults. */
import { itemAt } from '../../../base/lists.ts';
import { bodyCycleOf, usualBodyBytes } from '../../../run/index.ts';
import { formatDuration } from '../../../scenario/index.ts';
import { affordableTimers, largeBytesOf, maxLargeBytes, silencesUs, sweepOf } from '../parameters.ts';
import { smallBytes } from '../profile.ts';
import { type Context, defineTraffic, once, onceIf } from './define.ts';
import { races } from './races.ts';
import type { ProfiledSystem } from './system.ts';

/**
 * The pause before the last message of the test `single-messages`. Profiling measures the cost of an idle system during
 * this pause. It is not a multiple of any common timer period, so a heartbeat cannot coincide with both of the last two
 * messages.
 */
export const idleGapUs = 2_137_000;

/**
 * The pause after each message, so that profiling does not attribute its delayed ACKs and writes to the next message.
 */
export const afterMessageUs = 250_000;

export const singleMessages = defineTraffic({
  name: 'single-messages',
  seededBug: 'a message waits in a buffer until the next one comes',
  variants: once,
  write({ script, system: { senders } }) {
    for (const sender of [...senders, ...senders.slice(0, 1)]) {
      script.talk([sender]);
      script.wait(afterMessageUs);
    }
    script.wait(idleGapUs);
    script.talk(senders.slice(0, 1));
    script.wait(afterMessageUs);
  },
});

/** Profiling measures the cost of a silence during this pause, which is long enough for most heartbeats and polls. */
const measuredSilenceUs = 31_000_000;

export const largeMessages = defineTraffic({
  name: 'large-messages',
  seededBug: 'the server drops a message that fits a limit as text, but not as base64',
  variants: (system) => onceIf(maxBytesOf(system) > usualBodyBytes),
  write(context) {
    const { script, system } = context;
    script.keepSilent(measuredSilenceUs);
    sendSizes(context, sizesBetween(smallBytes, sweepOf(system.profile).maxBytes, system));
  },
});

export function maxBytesOf({ stated, scenario }: ProfiledSystem): number {
  return stated.size ? scenario.workload.sizeBytes.max : Number.POSITIVE_INFINITY;
}

/** The size at which `huge-messages` ends, unless the scenario states one. It is just above 4 MiB. */
const hugeBytes = 4_300_000;

/**
 * Returns growing sizes above `fromBytes` and within the scenario's range, and always the largest. They are not aimed
 * at common limits, because bugs lie just below a limit as often as above it.
 */
function sizesBetween(fromBytes: number, toBytes: number, system: ProfiledSystem): readonly number[] {
  const { stepPercent } = sweepOf(system.profile);
  const minBytes = Math.max(fromBytes, system.stated.size ? system.scenario.workload.sizeBytes.min : 0);
  const sizes: number[] = [];
  let bytes = Math.min(toBytes, maxBytesOf(system));
  do {
    sizes.unshift(bytes);
    bytes = Math.floor((100 * bytes) / (100 + stepPercent));
  } while (bytes > minBytes);
  return sizes;
}

/** A shorter message body is too small for a word with special characters. */
const minTextBytes = 8;

function takesOtherTexts(system: ProfiledSystem): boolean {
  return !system.stated.alphabet && maxBytesOf(system) >= minTextBytes;
}

/** A service may refuse a load or a size. The test goes on after this time without an acknowledgement. */
const refusalPatienceUs = 10_000_000;

/**
 * Sends one message of each size. If the scenario sets a size, the service must accept every message. If not, the
 * service may have a size limit, so only the smallest message must arrive. The others share a phase, which ends at the
 * first size that fails again and again.
 */
function sendSizes({ script, system }: Context, sizes: readonly number[]): void {
  script.triesSizes = true;
  // The guaranteed size holds for a whole run, so it would excuse refusals in other tests of that run.
  if (!system.stated.size) script.placeInRun = 'alone';
  script.talk(system.oneSender, { sizeBytes: itemAt(sizes, 0) });
  for (const sizeBytes of sizes.slice(1)) {
    script.wait(afterMessageUs);
    script.send(system.oneSender, { sizeBytes });
  }
  script.until('delivered', system.stated.size ? undefined : refusalPatienceUs);
}

const similarNames = ['team-1', 'team-12', 'team-1-2'];

export const similarRooms = defineTraffic({
  name: 'rooms-with-similar-names',
  seededBug: 'the server confuses rooms whose names have the same prefix',
  variants: ({ takesAnyRoom }) => onceIf(takesAnyRoom),
  write({ script, parameters: { count }, system: { oneSender } }) {
    script.world = { rooms: similarNames };
    script.talk(
      similarNames.flatMap((room) => oneSender.map(({ client }) => ({ client, room }))),
      { count },
    );
  },
});

export const traffic = [
  singleMessages,
  largeMessages,
  similarRooms,
  ...races,

  defineTraffic({
    name: 'all-send-at-once',
    seededBug: "a batch of concurrent messages goes to the first message's room",
    variants: once,
    write({ script, parameters, system }) {
      const senders = system.rooms.slice(0, 5).flatMap((room) => system.sendersIn(room));
      const half = { count: Math.ceil(parameters.load / 2 / Math.max(1, senders.length)), isUnderLoad: true } as const;
      // A rate limit that the load has reached could fail the sends of a later test.
      script.endRun();
      script.displacesHistory = true;
      // A burst fills queues and batches. A client that waits for each acknowledgement sends it back to back instead.
      script.talk(senders, { ...half, everyUs: 0 }, refusalPatienceUs);
      // In a steady stream, a message arrives at each stage of the previous ones.
      script.talk(senders, half, refusalPatienceUs);
    },
  }),

  defineTraffic({
    name: 'hard-texts',
    seededBug: 'a character that is split between two reads is garbled',
    variants: (system) => onceIf(takesOtherTexts(system)),
    write({ script, parameters: { count, largeBytes }, system: { oneSender } }) {
      // The last body repeats the first.
      script.talk(oneSender, { count: bodyCycleOf('punctuation') + 1, alphabet: 'punctuation' });
      // These messages span several TCP segments, so a segment boundary may split a character.
      script.talk(oneSender, { count, alphabet: 'punctuation', sizeBytes: Math.ceil(largeBytes / 2) });
      script.talk(oneSender, { count: 2 * count, everyUs: 0, alphabet: 'unicode', sizeBytes: largeBytes });
    },
  }),

  defineTraffic({
    name: 'line-breaks',
    seededBug: 'the server truncates a text at its first line break',
    variants: (system) => onceIf(takesOtherTexts(system)),
    write: ({ script, system }) =>
      script.talk(system.oneSender, { count: bodyCycleOf('multiline'), alphabet: 'multiline' }),
  }),

  defineTraffic({
    name: 'gaps-around-a-timer',
    seededBug: 'a message that arrives while the server closes an idle connection is lost',
    variants: (system) => affordableTimers(system).map((timerUs) => ({ label: formatDuration(timerUs), timerUs })),
    write({ script, system: { oneSender } }, { timerUs }) {
      // Pause for `timerUs` plus up to about one round trip, because the system may start its timer at any stage of a
      // message's delivery.
      for (let eighths = 0; eighths <= 9; eighths++) {
        script.send(oneSender);
        script.wait(timerUs);
        script.waitTrips(eighths / 8);
      }
      script.talk(oneSender);
    },
  }),

  defineTraffic({
    name: 'burst-of-large-messages',
    seededBug: 'a batch exceeds a limit that each of its messages respects',
    variants: ({ profile }) => onceIf(profile.maxBytes > smallBytes),
    write({ script, parameters: { count, largeBytes }, system }) {
      script.talk(system.oneSender, { count: 7 * count, everyUs: 0, sizeBytes: largeBytes });
    },
  }),

  defineTraffic({
    name: 'growing-silences',
    seededBug: 'a subscription expires without a timer, and its connection stays open',
    variants: (system) => silencesUs(system).map((lengthUs) => ({ label: formatDuration(lengthUs), lengthUs })),
    write({ script, system: { talkers } }, { lengthUs }) {
      script.displacesHistory = true;
      script.talk(talkers);
      for (const gapUs of growingGapsUs(lengthUs)) {
        script.keepSilent(gapUs);
        script.talk(talkers);
      }
    },
  }),

  defineTraffic({
    name: 'a-crowd-is-present',
    seededBug: 'the server sends a message only to the first members of a room',
    variants: ({ virtualUserPrograms, senders }) => onceIf(virtualUserPrograms.length > 0 && senders.length > 0),
    write({ script, system }) {
      script.world = { clients: system.stated.clients };
      script.talk(system.senders);
    },
  }),

  defineTraffic({
    name: 'huge-messages',
    seededBug: 'the server drops a message above 1 MiB',
    variants(system) {
      const hasTakenAll = largeBytesOf(system.profile) === maxLargeBytes;
      return onceIf(hasTakenAll && maxBytesOf(system) > sweepOf(system.profile).maxBytes);
    },
    write(context) {
      const { script, system } = context;
      const sizes = sizesBetween(sweepOf(system.profile).maxBytes, hugeBytes, system);
      const statesMore = system.stated.size && maxBytesOf(system) > hugeBytes;
      script.endRun();
      sendSizes(context, statesMore ? [...sizes, maxBytesOf(system)] : sizes);
    },
  }),
] as const;

const shortestGapUs = 10_000_000;

/**
 * Divides a silence into gaps, of which the last has two thirds of the time. Together they last a twentieth longer than
 * `lengthUs`, so that the last message follows an expiry of exactly that length.
 */
function growingGapsUs(lengthUs: number): readonly number[] {
  const gapsUs: number[] = [];
  let restUs = lengthUs + Math.floor(lengthUs / 20);
  while (restUs >= 3 * shortestGapUs) {
    const earlierUs = Math.floor(restUs / 3);
    gapsUs.unshift(restUs - earlierUs);
    restUs = earlierUs;
  }
  return [restUs, ...gapsUs];
}
