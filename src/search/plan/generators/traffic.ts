/** Plain traffic: tests without faults. */
import { bodyCycleOf, usualBodyBytes } from '../../../run/index.ts';
import { formatDuration } from '../../../scenario/index.ts';
import { affordableTimers, longestAffordableTimerUs } from '../parameters.ts';
import { smallBytes } from '../profile.ts';
import { type Context, defineTraffic, once, onceIf } from './define.ts';
import { races } from './races.ts';
import type { System } from './system.ts';

/**
 * The pause before the last message of the test `single-messages`. Profiling measures the cost of an idle system during
 * this pause. It is not a multiple of any common timer period, so a heartbeat cannot coincide with both of the last two
 * messages.
 */
export const idleGapUs = 2_137_000;

/**
 * The pause after each message, so that profiling does not attribute its delayed ACKs and writes to the next message.
 */
const afterMessageUs = 250_000;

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

/** Message sizes in bytes, each just above a common size limit. */
const largeSizes = [300, 1_100, 4_200, 8_300, 17_000, 66_000];
const hugeSizes = [110_000, 270_000, 1_100_000, 4_300_000];

export const largeMessages = defineTraffic({
  name: 'large-messages',
  seededBug: 'the server truncates a message at 4 KiB',
  variants: (system) => onceIf(maxBytesOf(system) > usualBodyBytes),
  write: (context) => sendSizes(context, largeSizes),
});

function maxBytesOf({ stated, scenario }: System): number {
  return stated.size ? scenario.workload.sizeBytes.max : Number.POSITIVE_INFINITY;
}

/** The largest message size that the profiling runs try. */
export function largestTriedBytes(system: System): number {
  return Math.min(Math.max(...largeSizes), maxBytesOf(system));
}

/** A shorter message body is too small for a word with special characters. */
const minTextBytes = 8;

function takesOtherTexts(system: System): boolean {
  return !system.stated.alphabet && maxBytesOf(system) >= minTextBytes;
}

const sizePatienceUs = 10_000_000;

/**
 * Sends one message of each size, and stops at the scenario's maximum size. If the scenario sets a size, the service
 * must accept every message. If not, the service may have a size limit, so only the smallest message must arrive.
 */
function sendSizes({ script, system }: Context, sizes: readonly number[]): void {
  script.triesSizes = true;
  // Give this test a run of its own. A client may retry an oversized message forever, and the checker tolerates the
  // resulting failures, so it could miss bugs in other tests of the same run.
  if (!system.stated.size) script.placeInRun = 'alone';
  for (const sizeBytes of sizes) {
    const isNeeded = system.stated.size || sizeBytes === sizes[0];
    script.talk(system.oneSender, { sizeBytes }, isNeeded ? undefined : sizePatienceUs);
    if (sizeBytes >= maxBytesOf(system)) return;
  }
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
      script.talk(senders, { count: Math.ceil((8 * parameters.count) / Math.max(1, senders.length)), everyUs: 0 });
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
    // Requests all messages at once. A client that waits for each acknowledgement sends them back to back instead.
    name: 'pipelined-sends',
    seededBug: 'a client mistakes a rate-limit response for an acknowledgement',
    variants: once,
    write: ({ script, parameters, system }) =>
      script.talk(system.oneSender, { count: 20 * parameters.count, everyUs: 0 }),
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
    name: 'long-silence',
    seededBug: 'the server drops an idle subscription, but keeps the connection open',
    variants: once,
    write: (context) => keepSilent(context, context.parameters.longUs),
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
    name: 'outlives-each-timer',
    seededBug: 'a token refresh drops the subscriptions of its connection',
    variants: once,
    write(context) {
      const { system, parameters } = context;
      keepSilent(context, Math.max(1.05 * longestAffordableTimerUs(system), 2 * parameters.longUs));
    },
  }),

  defineTraffic({
    name: 'huge-messages',
    seededBug: 'the server drops a message above 100 KiB',
    variants(system) {
      const largest = Math.max(...largeSizes);
      return onceIf(system.profile.maxBytes >= largest && maxBytesOf(system) > largest);
    },
    write(context) {
      const { script, system } = context;
      script.endRun();
      sendSizes(context, system.stated.size ? [...hugeSizes, maxBytesOf(system)] : hugeSizes);
    },
  }),
] as const;

function keepSilent({ script, system }: Context, silenceUs: number): void {
  script.talk(system.senders);
  script.wait(silenceUs);
  script.talk(system.senders);
}
