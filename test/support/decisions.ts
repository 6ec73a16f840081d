/** Lets a test write a decision or a fault as its id, which is shorter than its fields. */
import assert from 'node:assert';
import { type Decision, type FaultId, idOf, type Override } from '../../src/simulator/random/index.ts';

/** Each group is a field. The first match counts. */
const shapes: readonly (readonly [Decision['about'], RegExp])[] = [
  ['packet', /^send (?<from>\S+)>(?<to>\S+) (?<kind>\S+) (?:(?<key>.+) )?#?(?<nth>(?<=#)\d+|\*) (?<what>[^#*]+)$/],
  ['fault', /^fault (?<fault>\S+ #\d+) (?<what>target|other) (?<part>.+)$/],
  ['fault', /^fault (?<fault>\S+ #\d+) (?<what>.+)$/],
  ['kernel', /^kernel (?<node>\S+)\/(?<incarnation>\d+) (?<name>\S+) (?<connection>\S+) #(?<nth>\S+)$/],
  ['random', /^random (?<node>\S+)\/(?<incarnation>\d+) (?<name>.+) #(?<nth>\S+)$/],
  ['timer', /^timer (?<node>\S+)\/(?<incarnation>\d+) (?<name>.+) #(?<nth>\S+) order$/],
  ['clock', /^clock (?<node>\S+) (?<what>\w+)$/],
  ['read-back', /^read-back (?<room>\S+) member$/],
  ['heal', /^heal quorum of (?<shard>\d+) without(?: (?<nth>\d+))?$/],
  ['workload', /^(?<operation>\w+) #(?<nth>\S+) (?<what>\w+)$/],
  ['disk', /^(?<operation>\w+) (?<node>\S+) (?<file>.+) #(?<nth>\S+) (?:sector (?<sector>\S+) )?(?<what>.+)$/],
];

export function decisionOf(id: string): Decision {
  const [about, shape] = shapes.find(([, each]) => each.test(id)) ?? assert.fail(`"${id}" is no id of a decision`);
  const fields = Object.entries(shape.exec(id)!.groups!).flatMap(([name, text]) => {
    if (text === undefined) return [];
    const isNumber = ['nth', 'sector', 'incarnation', 'shard'].includes(name) && text !== '*';
    return [[name, name === 'fault' ? faultOf(text) : isNumber ? Number(text) : text]];
  });
  const decision = { about, ...(about === 'heal' && { nth: 1 }), ...Object.fromEntries(fields) };
  assert.equal(idOf(decision), id);
  return decision;
}

export function overrideOf(id: string, value: Override['value']): Override {
  return { decision: decisionOf(id), value };
}

/** `crash-leader/2 #3`. */
export function faultOf(name: string): FaultId {
  const shape = /^(power-loss|stop-reading|(?:disk|clock)-\w+|\w+)-([^/]+)(?:\/(\d+))? #(\d+)$/;
  const [, verb = '', target = '', copy, nth] = shape.exec(name) ?? assert.fail(`"${name}" is no name of a fault`);
  return { verb, target, ...(copy !== undefined && { copy: Number(copy) }), nth: Number(nth) };
}
