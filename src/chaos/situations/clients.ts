/** Situations of each client program. */
import type { Parameters } from '../parameters.ts';
import type { Fault, Script } from '../script.ts';
import { defineSituation } from './define.ts';
import type { ClientSubject, System } from './system.ts';

const clients = (system: System) => system.clients();
const receivers = (system: System) =>
  system.clients().filter(({ node, peers }) => node.hasDelivered && peers.length > 0);

/** The client and a peer send before and during the fault. Ends with the fault. */
export function sendAcross(
  fault: Fault & { readonly for: number },
  script: Script,
  { own, peers }: ClientSubject,
): void {
  script.talk([...peers, ...own]);
  script.fault(fault);
  script.wait(fault.for / 10);
  script.spread([...peers, ...own], 2, fault.for / 5);
  script.wait(0.9 * fault.for);
}

/** The client is offline while a peer sends so many messages. */
function missMessages(count: number, script: Script, { name, peers }: ClientSubject, parameters: Parameters): void {
  const { messageUs, settleUs, outageUs } = parameters;
  script.talk(peers);
  script.fault({ disconnect: name, for: outageUs + 2 * count * messageUs });
  script.wait(Math.min(settleUs, outageUs / 2));
  script.talk(peers, { count });
}

/** The client reads nothing while a peer sends so many bytes. A queue may also limit the number of its messages. */
function fillBuffers(totalBytes: number, script: Script, { name, peers }: ClientSubject, parameters: Parameters): void {
  const { largeBytes, longUs, messagesFor } = parameters;
  const count = Math.min(Math.max(150, Math.ceil(totalBytes / largeBytes)), messagesFor(8_000));
  const sizeBytes = Math.min(largeBytes, Math.ceil(totalBytes / count));
  script.fault({ 'stop-reading': name, for: longUs });
  script.send(peers, { count, sizeBytes, everyUs: Math.min(longUs / 3, 3_000_000) / count });
}

export const reconnects = defineSituation({
  name: 'reconnects',
  classes: ['disconnects'],
  subjects: clients,
  script: (script, client, { outageUs }) => sendAcross({ disconnect: client.name, for: outageUs }, script, client),
});

export const clientSituations = [
  reconnects,

  defineSituation({
    // One client's disconnect may harm the others, so several take part, and a sender stays.
    name: 'reconnects-again-and-again',
    classes: ['disconnects'],
    subjects: clients,
    script(script, { name, own, peers }, { count, messageUs, reconnectUs, catchUpUs }, { receiverNames }) {
      const others = receiverNames.filter((other) => peers.every(({ client }) => client !== other));
      const victims = new Set([name, ...others]);
      // Harm to others needs a narrow race, and so more rounds.
      const rounds = victims.size > 1 ? 4 * count : 2 * count;
      for (let round = 0; round < rounds; round++) {
        script.send([...peers, ...(round % 2 === 0 ? [] : own)], { count: count + 2, everyUs: messageUs / 2 });
        script.wait(((1 + (round % 7)) * messageUs) / 2);
        for (const client of victims) {
          script.fault({ disconnect: client, for: 10_000 });
          script.wait(messageUs / 3);
        }
        script.wait(Math.max(reconnectUs, 250_000) + 2 * catchUpUs);
      }
    },
  }),

  defineSituation({
    name: 'restarts',
    classes: ['crashes'],
    subjects: clients,
    script(script, { name, own, peers }, { count, outageUs, restartUs }) {
      script.talk([...peers, ...own], { count });
      script.spread(peers, count, outageUs);
      script.outage({ crash: name, restart: outageUs });
      script.wait(restartUs);
      script.talk([...peers, ...own], { count });
    },
  }),

  defineSituation({
    name: 'is-away-with-a-backlog',
    classes: ['disconnects'],
    subjects: receivers,
    script: (script, client, parameters) =>
      missMessages(Math.min(120, parameters.messagesFor(4_000)), script, client, parameters),
  }),

  defineSituation({
    name: 'holds-a-message-and-dies',
    classes: ['crashes'],
    subjects: (system) => receivers(system).filter(({ node }) => node.requests.includes('hold')),
    script(script, { name, peers }, { count, longUs, outageUs }) {
      script.talk(peers);
      script.fault({ 'slow-handler': name, for: longUs });
      script.send(peers, { count });
      script.wait(0.95 * longUs);
      script.fault({ crash: name, restart: outageUs });
    },
  }),

  defineSituation({
    // The buffers of a busy connection grow to 3 MB.
    name: 'stops-reading',
    classes: ['network'],
    subjects: receivers,
    script: (script, client, parameters) => fillBuffers(3_600_000, script, client, parameters),
  }),

  defineSituation({
    // Nothing is sent between the two, so only the catch-up can advance the cursor.
    name: 'reconnects-twice',
    classes: ['disconnects'],
    subjects: receivers,
    script(script, client, { outageUs, reconnectUs, catchUpUs, settleUs }) {
      sendAcross({ disconnect: client.name, for: outageUs }, script, { ...client, own: [] });
      script.wait(3 * reconnectUs + catchUpUs + settleUs + outageUs);
      script.outage({ disconnect: client.name, for: outageUs });
    },
  }),

  defineSituation({
    // The clog holds the handshake, so the time of the catch-up is known whatever the client's retry timer is.
    name: 'catches-up-in-traffic',
    classes: ['disconnects', 'network'],
    subjects: receivers,
    script(script, { name, peers }, { count, messageUs, reconnectUs, catchUpUs, settleUs }, { senders }) {
      const others = senders.filter(({ client }) => client !== name);
      for (let round = 0; round < count; round++) {
        script.outage({ disconnect: name, for: 10_000 });
        script.outage({ clog: { isolate: name }, for: 2 * Math.max(reconnectUs, 200_000) });
        const messages = Math.min(30, 4 + Math.ceil((2 * catchUpUs) / messageUs));
        script.talk(others.length > 0 ? others : peers, { count: messages, everyUs: messageUs / 2 });
        script.wait(reconnectUs + settleUs);
      }
    },
  }),

  defineSituation({
    name: 'is-silently-offline',
    classes: ['disconnects'],
    subjects: (system) => (system.hasPrograms ? system.clients() : []),
    script(script, client, { longUs }) {
      sendAcross({ disconnect: client.name, silent: true, for: longUs }, script, client);
    },
  }),

  defineSituation({
    name: 'reconnects-after-a-silence',
    classes: ['disconnects'],
    subjects: receivers,
    script(script, { name, peers }, { longUs, outageUs }) {
      script.talk(peers);
      script.wait(2 * longUs);
      script.fault({ disconnect: name, for: outageUs });
      script.wait(outageUs / 2);
      script.send(peers);
    },
  }),

  defineSituation({
    name: 'has-a-slow-and-lossy-link',
    classes: ['network'],
    subjects: clients,
    script(script, { name, own, peers }, { count, outageUs }) {
      script.fault({ grey: name, loss: '20%', delay: Math.ceil(outageUs / 10), for: 4 * outageUs });
      script.spread([...peers, ...own], 3 * count, 4 * outageUs);
    },
  }),

  defineSituation({
    name: 'has-a-wrong-clock',
    classes: ['clocks'],
    subjects: clients,
    script(script, { name, own, peers }) {
      script.talk([...peers, ...own]);
      script.fault({ 'clock-step': name, by: 30_000_000, direction: 'back' });
      for (const senders of [own, peers, own]) script.talk(senders);
    },
  }),

  defineSituation({
    name: 'is-suspended',
    classes: ['clocks'],
    subjects: clients,
    script: (script, client, { longUs }) => sendAcross({ pause: client.name, for: longUs }, script, client),
  }),

  defineSituation({
    name: 'all-reconnect-at-once',
    classes: ['disconnects'],
    subjects({ profile }) {
      const names = profile.nodes.filter(({ isClient, isReliable }) => isClient && !isReliable).map(({ name }) => name);
      return names.length > 1 ? [{ label: '', names }] : [];
    },
    script(script, { names }, { count, messageUs, outageUs, reconnectUs }, { senders }) {
      script.send(senders, { count });
      script.wait((count * messageUs) / 2);
      script.fault({ storm: names, for: outageUs });
      script.spread(senders, 2 * count, outageUs + 2 * reconnectUs);
    },
  }),

  defineSituation({
    name: 'misses-a-thousand-messages',
    classes: ['disconnects'],
    isExtreme: true,
    endsRun: true,
    subjects: receivers,
    script: (script, client, parameters) =>
      missMessages(Math.min(1_100, parameters.messagesFor(40_000)), script, client, parameters),
  }),

  defineSituation({
    name: 'leaves-megabytes-unread',
    classes: ['network'],
    isExtreme: true,
    endsRun: true,
    subjects: (system) => (system.hasPrograms ? receivers(system) : []),
    script: (script, client, parameters) => fillBuffers(13_000_000, script, client, parameters),
  }),

  defineSituation({
    name: 'is-away-for-very-long',
    classes: ['disconnects'],
    isExtreme: true,
    subjects: receivers,
    script(script, client, { extremeUs }) {
      script.talk(client.peers);
      script.fault({ disconnect: client.name, for: extremeUs });
      script.wait(Math.min(1_000_000, extremeUs / 2));
      script.send(client.peers, { count: 2 });
    },
  }),
];
