/** Situations without faults. */
import { formatDuration } from '../../scenario/index.ts';
import { smallBytes } from '../profile.ts';
import type { Script } from '../script.ts';
import { defineSituation, wholeSystem, wholeSystemIf } from './define.ts';
import type { System } from './system.ts';

/**
 * The profile measures the cost of an idle system in this time before the last message of `single-messages`. It is no
 * multiple of a usual period, so a heartbeat meets at most one of the last two messages.
 */
export const idleGapUs = 2_137_000;

export const singleMessages = defineSituation({
  name: 'single-messages',
  classes: [],
  subjects: wholeSystem,
  script(script, _, { settleUs }, { senders }) {
    for (const sender of senders) script.talk([sender]);
    script.talk(senders.slice(0, 1));
    script.wait(settleUs + idleGapUs);
    script.talk(senders.slice(0, 1));
  },
});

/** Just above common limits. */
const largeSizes = [300, 1_100, 4_200, 8_300, 17_000, 66_000];
const hugeSizes = [110_000, 270_000, 1_100_000, 4_300_000];

export const largeMessages = defineSituation({
  name: 'large-messages',
  classes: [],
  triesSizes: true,
  subjects: (system) => wholeSystemIf(maxBytesOf(system) > smallBytes),
  script: (script, _, __, system) => sendSizes(script, largeSizes, system),
});

function maxBytesOf({ stated, scenario }: System): number {
  return stated.size ? scenario.workload.sizeBytes.max : Number.POSITIVE_INFINITY;
}

/** The script lowers a size to the stated one, so the series ends there. */
function sendSizes(script: Script, sizes: readonly number[], system: System): void {
  for (const sizeBytes of sizes) {
    script.talk(system.oneSender, { sizeBytes });
    if (sizeBytes >= maxBytesOf(system)) return;
  }
}

const similarRooms = ['team-1', 'team-12', 'team-1-2'];

/** More timers than these mostly belong to libraries that the messages never meet. */
const maxTimers = 4;

export const trafficSituations = [
  singleMessages,

  defineSituation({
    name: 'all-send-at-once',
    classes: [],
    subjects: wholeSystem,
    script: (script, _, { count }, { senders }) => script.talk(senders, { count: 3 * count, everyUs: 0 }),
  }),

  defineSituation({
    name: 'hard-texts',
    classes: [],
    subjects: ({ stated }) => wholeSystemIf(!stated.alphabet),
    script(script, _, { count, largeBytes }, { oneSender }) {
      script.talk(oneSender, { count, alphabet: 'punctuation' });
      // These need several segments, which may split a character.
      script.talk(oneSender, { count, alphabet: 'punctuation', sizeBytes: Math.ceil(largeBytes / 2) });
      script.talk(oneSender, { count: 2 * count, everyUs: 0, alphabet: 'unicode', sizeBytes: largeBytes });
    },
  }),

  defineSituation({
    name: 'steady-traffic',
    classes: [],
    subjects: wholeSystem,
    script(script, _, { messagesFor, messageUs }, { senders }) {
      script.talk(senders, { count: Math.ceil(messagesFor(3_000) / senders.length), everyUs: 1.3 * messageUs });
    },
  }),

  defineSituation({
    // A client that waits for each confirmation sends them back to back.
    name: 'pipelined-sends',
    classes: [],
    subjects: wholeSystem,
    script: (script, _, { count }, { oneSender }) => script.talk(oneSender, { count: 15 * count, everyUs: 0 }),
  }),

  defineSituation({
    name: 'gaps-around-a-timer',
    classes: [],
    subjects({ profile: { timersUs, events }, scenario: { limits } }) {
      const isAffordable = (us: number) => us <= limits.absenceUs && (us / 1_000_000) * events.idleSecond <= 500;
      return timersUs
        .filter((us) => us >= 500_000 && isAffordable(us))
        .slice(0, maxTimers)
        .map((timerUs) => ({ label: formatDuration(timerUs), timerUs }));
    },
    script(script, { timerUs }, { messageUs }, { oneSender }) {
      // The timer may start anywhere on the path of a message.
      for (let eighths = 0; eighths <= 9; eighths++) {
        script.send(oneSender);
        script.wait(timerUs + (eighths * messageUs) / 8);
      }
      script.send(oneSender);
    },
  }),

  defineSituation({
    // A batch of them exceeds limits that each one respects.
    name: 'burst-of-large-messages',
    classes: [],
    subjects: ({ hasPrograms, profile }) => wholeSystemIf(hasPrograms && profile.maxBytes > smallBytes),
    script(script, _, { count, largeBytes }, { oneSender }) {
      script.talk(oneSender, { count: 5 * count, everyUs: 0, sizeBytes: largeBytes });
    },
  }),

  defineSituation({
    name: 'long-silence',
    classes: [],
    subjects: wholeSystem,
    script(script, _, { longUs }, { senders }) {
      script.send(senders);
      script.wait(longUs);
      script.talk(senders);
    },
  }),

  defineSituation({
    name: 'line-breaks',
    classes: [],
    subjects: ({ stated }) => wholeSystemIf(!stated.alphabet),
    script: (script, _, { count }, { oneSender }) => script.talk(oneSender, { count, alphabet: 'multiline' }),
  }),

  defineSituation({
    name: 'all-rooms-at-once',
    classes: [],
    subjects: ({ rooms }) => wholeSystemIf(rooms.length > 1),
    script(script, _, { count }, system) {
      script.talk(
        system.rooms.slice(0, 5).flatMap((room) => system.sendersIn(room)),
        { count },
      );
    },
  }),

  defineSituation({
    name: 'leaves-and-joins-late',
    classes: [],
    endsRun: true,
    subjects: (system) =>
      system
        .clients()
        .filter(
          ({ node, peers }) => peers.length > 0 && node.requests.includes('join') && node.requests.includes('leave'),
        ),
    script(script, { name: client, room, peers }, { count, messageUs, outageUs, reconnectUs }) {
      for (const request of [
        { client, leave: room },
        { client, join: room },
      ]) {
        script.send(peers, { count: 2 * count });
        script.wait(count * messageUs);
        script.request(request);
        script.wait(outageUs + reconnectUs);
        script.talk(peers, { count });
      }
    },
  }),

  defineSituation({
    name: 'rooms-with-similar-names',
    classes: [],
    rooms: similarRooms,
    subjects({ stated, profile }) {
      const receivers = profile.nodes.filter(({ hasDelivered }) => hasDelivered);
      return wholeSystemIf(
        !stated.rooms && receivers.length > 0 && receivers.every(({ takesAnyRoom }) => takesAnyRoom),
      );
    },
    script(script, _, { count }, { oneSender }) {
      script.talk(
        similarRooms.flatMap((room) => oneSender.map(({ client }) => ({ client, room }))),
        { count },
      );
    },
  }),

  largeMessages,

  defineSituation({
    name: 'huge-messages',
    classes: [],
    isExtreme: true,
    endsRun: true,
    triesSizes: true,
    subjects(system) {
      const largest = Math.max(...largeSizes);
      return wholeSystemIf(system.hasPrograms && system.profile.maxBytes >= largest && maxBytesOf(system) > largest);
    },
    script: (script, _, __, system) =>
      sendSizes(script, system.stated.size ? [...hugeSizes, maxBytesOf(system)] : hugeSizes, system),
  }),
];
