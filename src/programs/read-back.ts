/** How to find out what programs have kept. tutti cannot parse their files. */
import { itemAt } from '../base/lists.ts';
import type { NodeId } from '../contract/index.ts';
import { codeOf } from '../scenario/programs.ts';
import type { ProgramPlan } from '../scenario/types.ts';
import type { FinalReader, ReadBack } from '../simulator/index.ts';
import type { ProgramNode } from './diagnosis.ts';
import type { Hosts } from './machine/network/index.ts';

interface ReadBackOptions {
  readonly programs: readonly ProgramPlan[];
  readonly nodes: readonly ProgramNode[];
  /** The final readers. A new device has the other `devices` of its user. */
  readonly readers: readonly { readonly id: NodeId; readonly devices?: readonly NodeId[] }[];
  readonly hosts: Hosts;
}

export function programReadBack(options: ReadBackOptions): ReadBack {
  return {
    finalReaders: () => finalReadersOf(options),
    newDevices: () =>
      options.readers.flatMap(({ id, devices }) =>
        devices === undefined ? [] : { node: id, status: itemAt(options.nodes, id - 1).status, devices },
      ),
    instanceSets: () => instanceSetsOf(options),
    confine: (reader, instances, free) => options.hosts.fences.confine(reader, instances, free),
  };
}

/**
 * Prefers a program that handles `read`, and then one that has delivered messages. Only lists show changes. Among equals a page
 * comes last, because each of its readers starts a browser.
 */
function finalReadersOf({ nodes, readers }: ReadBackOptions): readonly FinalReader[] {
  const isPage = ({ status }: ProgramNode) => Number(status.handledRequests.has('tab'));
  const clients = nodes.filter(({ isClient }) => isClient).sort((one, other) => isPage(one) - isPage(other));
  const reading = clients.find(({ status }) => status.handledRequests.has('read'));
  const receiving = clients.filter(({ status }) => status.deliveredIds.size > 0);
  const listing = receiving.find(({ status }) => ['edit', 'delete'].some((kind) => status.handledRequests.has(kind)));
  const program = (reading ?? listing ?? receiving[0] ?? clients[0])?.status.name;
  return readers
    .filter(({ devices }) => devices === undefined)
    .map(({ id }) => itemAt(nodes, id - 1))
    .filter(({ status }) => status.name === program)
    .map(({ id, status }) => ({ node: id, status }));
}

/** A compose file names each member of a cluster, so programs with the same code and a common port are instances of one server too. */
function instanceSetsOf({ programs, nodes, hosts }: ReadBackOptions): readonly (readonly NodeId[])[] {
  const sets: { readonly code: string; readonly ports: readonly number[]; readonly instances: NodeId[] }[] = [];
  for (const program of programs.filter(({ role }) => role === 'server')) {
    const code = codeOf(program);
    const instances = nodes.filter(({ status }) => status.name === program.name).map(({ id }) => id);
    const ports = instances.flatMap((instance) => hosts.portsOf(instance));
    const twin = sets.find((set) => set.code === code && set.ports.some((port) => ports.includes(port)));
    if (twin === undefined) sets.push({ code, ports, instances });
    else twin.instances.push(...instances);
  }
  return sets.map(({ instances }) => instances).filter((instances) => instances.length > 1);
}
