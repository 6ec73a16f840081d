/**
 * Edits that take values out of a case, so that its file shows what matters. The network, disks and clocks get their
 * defaults. A size or a setting gets the value of the system. Claims and rooms stay as they are.
 */

import { isDeepStrictEqual } from 'node:util';
import { defaultEnvironment } from '../../../scenario/environment.ts';
import { type Case, isKeyOfRooms, type LinkPlan, type RecordedFault, rolePairs } from '../../../scenario/index.ts';
import { changeFaults, type Edit } from './edit.ts';

export interface Reset {
  readonly name: string;
  readonly edit: Edit;
}

const defaults = defaultEnvironment();
const defaultLink = defaults.network['client-server'];

/** One reset for each value of the case that is not a default. */
export function resetsOf(given: Case): readonly Reset[] {
  const hasPosix = given.faults.some((fault) => fault.verb === 'power-loss' && fault['file-system'] === 'posix');
  return [
    ...(['topology', 'settings', 'atLeast'] as const).flatMap((section) => removalsFrom(given, section)),
    ...linkResets(given),
    ...sectionResets(given, 'network', ['stragglerUs', 'regions']),
    ...(given.network.wire === 'plain' ? [] : [{ name: 'network.wire', edit: onPlainWire }]),
    ...sectionResets(given, 'disk', keysOf(defaults.disk)),
    ...sectionResets(given, 'clocks', keysOf(defaults.clocks)),
    ...(hasPosix ? [{ name: 'ext4', edit: onExt4 }] : []),
  ];
}

/** The network injects no random faults. Its latencies stay the same. */
export const withoutPacketFaults = changeLinks({ lossPpm: 0, duplicatePpm: 0, stragglePpm: 0, corruptPpm: 0 });

export function withoutHolds(given: Case): Case {
  return { ...given, faults: given.faults.filter(({ verb }) => verb !== 'hold') };
}

export function withoutSkew(given: Case): Case {
  const pins = given.pins.filter(({ decision }) => decision.about !== 'clock' || decision.what !== 'skew');
  return { ...given, clocks: { ...given.clocks, skewUs: 0 }, pins };
}

function removalsFrom(given: Case, section: 'topology' | 'settings' | 'atLeast'): readonly Reset[] {
  const without = (values: object, removed: string) =>
    Object.fromEntries(Object.entries(values).filter(([key]) => key !== removed));
  // With the system's capacities, the load of a large world might fail for another reason.
  const isKept = (key: string) => section === 'topology' && (isKeyOfRooms(key) || key === 'capacity');
  const keys = Object.keys(given[section]).filter((key) => !isKept(key));
  return keys.map((key) => ({
    name: `${section}.${key}`,
    edit: (each) => ({ ...each, [section]: without(each[section], key) }),
  }));
}

function linkResets({ network }: Case): readonly Reset[] {
  return keysOf(defaultLink)
    .filter((key) => rolePairs.some((pair) => network[pair][key] !== defaultLink[key]))
    .map((key) => ({ name: `network.${key}`, edit: changeLinks({ [key]: defaultLink[key] }) }));
}

function sectionResets<Section extends 'network' | 'disk' | 'clocks'>(
  given: Case,
  section: Section,
  keys: readonly (keyof Case[Section] & keyof (typeof defaults)[Section])[],
): readonly Reset[] {
  return keys
    .filter((key) => !isDeepStrictEqual(given[section][key], defaults[section][key]))
    .map((key) => ({
      name: `${section}.${String(key)}`,
      edit: (each) => ({ ...each, [section]: { ...each[section], [key]: defaults[section][key] } }),
    }));
}

function changeLinks(values: Partial<LinkPlan>): Edit {
  return (given) => {
    const network = { ...given.network };
    for (const pair of rolePairs) network[pair] = { ...network[pair], ...values };
    return { ...given, network };
  };
}

/** Packets that stay objects have no bits to flip. */
function onPlainWire(given: Case): Case {
  return changeLinks({ corruptPpm: 0 })({ ...given, network: { ...given.network, wire: 'plain' } });
}

const onExt4 = changeFaults((fault) => {
  if (fault.verb !== 'power-loss') return fault;
  const { 'file-system': _, ...onDefault } = fault;
  return onDefault as RecordedFault;
});

function keysOf<Values extends object>(values: Values) {
  return Object.keys(values) as (keyof Values)[];
}
