/** A fault at each step of one message, and a second fault at each step of a reconnect. */
import type { FaultClass } from '../../scenario/index.ts';
import type { Parameters } from '../parameters.ts';
import type { ProfiledNode, Step } from '../profile.ts';
import type { Fault } from '../script.ts';
import { sendAcross } from './clients.ts';
import { defineSituation } from './define.ts';
import type { System } from './system.ts';

/** Steps are numbered for each program. */
function numbered(steps: readonly Step[]) {
  return steps.map((step) => {
    const number = steps.filter(({ program }) => program === step.program).indexOf(step) + 1;
    return { label: `${step.program}/${number}`, program: step.program, step };
  });
}

/** The fault hits `it`: the node of the step. */
function atEachStep(
  name: string,
  faultClass: FaultClass,
  canHit: (node: ProfiledNode, system: System) => boolean,
  faultOf: (parameters: Parameters) => Fault,
) {
  return defineSituation({
    name,
    classes: [faultClass],
    subjects(system) {
      const nodes = system.profile.nodes.filter((node) => !node.isReliable && canHit(node, system));
      return numbered(
        system.profile.messageSteps.filter((step) => nodes.some(({ program }) => program === step.program)),
      );
    },
    script(script, { step }, parameters, { oneSender }) {
      script.talk(oneSender);
      script.faultAfter(step, parameters.settleUs, faultOf(parameters));
      script.send(oneSender.slice(0, 1));
    },
  });
}

function atEachReconnectStep(
  name: string,
  classes: readonly FaultClass[],
  faultOf: (client: string, parameters: Parameters) => Fault,
) {
  return defineSituation({
    name,
    classes,
    subjects: (system) =>
      system.clients().flatMap((client) => {
        const steps = system.profile.reconnectSteps.filter(({ program }) => program === client.program);
        return numbered(steps).map((subject) => ({ ...subject, client }));
      }),
    script(script, { step: { event, nth }, client }, parameters) {
      const { outageUs, reconnectUs, catchUpUs } = parameters;
      const own =
        'sent' in event ? { ...event, from: client.name } : 'received' in event ? { ...event, to: client.name } : event;
      const windowUs = 3 * (reconnectUs + catchUpUs) + outageUs;
      sendAcross({ disconnect: client.name, for: outageUs }, script, client);
      script.faultAfter({ event: own, nth }, windowUs, faultOf(client.name, parameters));
      script.spread([...client.peers, ...client.own], 2, 2 * windowUs);
    },
  });
}

export const stepSituations = [
  atEachStep(
    'loses-power-at-each-step',
    'power-loss',
    ({ isClient, usesDisk }) => !isClient && usesDisk,
    ({ outageUs }) => ({ 'power-loss': 'it', restart: outageUs }),
  ),
  atEachStep(
    'crashes-at-each-step',
    'crashes',
    ({ isClient, hasDelivered }, { scenario }) => !isClient || (hasDelivered && scenario.guarantees.to === 'one'),
    ({ outageUs }) => ({ crash: 'it', restart: outageUs }),
  ),
  atEachStep(
    'disconnects-at-each-step',
    'disconnects',
    ({ isClient }) => isClient,
    ({ outageUs }) => ({ disconnect: 'it', for: outageUs / 4 }),
  ),
  atEachReconnectStep('disconnects-in-a-reconnect', ['disconnects'], (client, { outageUs }) => ({
    disconnect: client,
    for: outageUs,
  })),
  atEachReconnectStep('stalls-in-a-reconnect', ['disconnects', 'network'], (client, { longUs }) => ({
    clog: { isolate: client },
    for: longUs / 2,
  })),
];
