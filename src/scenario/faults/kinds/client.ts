/**
 * Faults that disconnect clients. A client that restarts while it is disconnected reconnects by itself, so the end of
 * the fault does nothing to it.
 */

import { bernoulli } from '../../../simulator/random/index.ts';
import { flag, quantity } from '../../values/fields.ts';
import { onlyFor } from '../../values/system-kind.ts';
import type { Target } from '../../values/targets.ts';
import { fraction } from '../../values/units.ts';
import type { FaultContext } from '../context.ts';
import type { FaultTarget } from '../control.ts';
import { perNode } from '../decisions.ts';
import { defineFault, durationKey } from '../define.ts';

/** A paused client cannot connect, so the injector retries after this time. */
const retryDelayUs = 10_000;

const allClients: Target = { kind: 'all', role: 'client' };

export const clientFaults = [
  defineFault({
    verb: 'disconnect',
    summary: 'A client disconnects, and connects again later.',
    category: 'client',
    chaosClass: 'disconnects',
    scenario: 'reconnects',
    keys: {
      for: durationKey('100ms..1s', 'Time until it connects again.'),
      silent: onlyFor(
        'programs',
        'use partition: { isolate: client }',
        flag().prefault(false).describe('Packets vanish and no connection is reset, as on a phone without signal.'),
      ),
    },
    decisions: ['lasts'],
    inject({ target, for: durationUs, silent }, { context, draw }) {
      const isEligible = (node: FaultTarget) => canDisconnect(node, context);
      const clients = silent ? draw.nodes(target, isEligible) : draw.users(target, isEligible);
      for (const client of clients) disconnect(client, silent, context);
      for (const client of clients) {
        draw.endAfter(perNode('lasts', target, client), durationUs, reconnectOf(client, context));
      }
      return clients.length > 0;
    },
  }),

  defineFault({
    verb: 'storm',
    summary: 'Many clients disconnect at the same moment, and connect again within a small window.',
    category: 'client',
    chaosClass: 'disconnects',
    scenario: 'reconnect-storm',
    keys: {
      fraction: quantity(fraction).prefault('100%').describe('Probability for each client.'),
      for: durationKey('100ms..1s', 'Time until the first client connects again.'),
      jitter: durationKey('0ms..50ms', 'Additional delay of each client.'),
    },
    decisions: ['joins NODE', 'lasts', 'connect NODE'],
    hasFixedLength: true,
    inject({ target, fraction: fractionPpm, for: durationUs, jitter }, { context, draw }) {
      // If the target is a program's name, the reconnect storm hits all clients of that program.
      const isMeant = ({ spec }: FaultTarget) => target.kind !== 'instance' || spec.program?.name === target.program;
      const clients = draw
        .users(
          target.kind === 'instance' ? allClients : target,
          (node) => isMeant(node) && canDisconnect(node, context),
        )
        .filter(({ name }) => draw.value(`joins ${name}`, 0, (word) => (bernoulli(word, fractionPpm) ? 1 : 0)) === 1);
      if (clients.length === 0) return false;
      context.simulator.counters.count('storm');
      for (const client of clients) disconnect(client, false, context);
      const offlineUs = draw.inRange('lasts', durationUs);
      for (const client of clients) {
        context.runAfter(offlineUs + draw.inRange(`connect ${client.name}`, jitter), reconnectOf(client, context));
      }
      return true;
    },
  }),
];

function isDisconnected({ id, runsOn }: FaultTarget, context: FaultContext): boolean {
  return context.affectedBy('disconnect').get(id) === runsOn.incarnation;
}

function isActiveClient({ spec, runsOn }: FaultTarget): boolean {
  return spec.role === 'client' && runsOn.state === 'up';
}

function canDisconnect(node: FaultTarget, context: FaultContext): boolean {
  return isActiveClient(node) && !isDisconnected(node, context);
}

function disconnect({ id, runsOn }: FaultTarget, isSilent: boolean, context: FaultContext): void {
  context.affectedBy('disconnect').set(id, runsOn.incarnation);
  context.simulator.counters.count('disconnect');
  context.simulator.perform(id, isSilent ? { kind: 'disconnect', isSilent } : { kind: 'disconnect' });
}

/** Returns the callback that reconnects the client, unless the client has restarted in the meantime. */
function reconnectOf(client: FaultTarget, context: FaultContext): () => void {
  const { id, runsOn } = client;
  const { incarnation } = runsOn;
  return () => {
    if (runsOn.incarnation !== incarnation) return;
    if (context.simulator.perform(id, { kind: 'connect' })) context.affectedBy('disconnect').delete(id);
    else if (runsOn.state === 'paused') context.runAfter(retryDelayUs, reconnectOf(client, context));
  };
}
