/** Finds the two trace entries of a message that took effect before any stable storage had it. */
import type { Violation } from '../contract/index.ts';
import type { HopGraph } from './graph/hop-graph.ts';

export function isAboutLateCopy({ check }: Violation): boolean {
  return check === 'acknowledged-before-stored' || check === 'delivered-before-stored';
}

/** The acknowledgement or the delivery that came too early. */
export function earlyEffectIndexOf(graph: HopGraph, { check, nodes, messageId, event }: Violation): number | undefined {
  return graph.indicesOf(nodes.at(-1) ?? 0, 0, graph.endOf(event)).find((index) => {
    const { what, name, detail } = graph.at(index);
    if (what !== 'observe') return false;
    if (check === 'delivered-before-stored') return name === 'delivered' && detail[2].id === messageId;
    return name === 'outcome' && detail[1] === messageId && detail[2] === 'acknowledged';
  });
}

/**
 * The sync that has made the copy durable: that of a log's file, or that of the directory for a stable value. A disk
 * operation takes effect just before its event, so that event follows the finding's. Undefined if a crash or a power
 * loss has kept the copy, or the process is paused or busy.
 */
export function lateSyncIndexOf(graph: HopGraph, { nodes: [store], event, atUs }: Violation): number | undefined {
  const index = graph.endOf(event);
  const entry = graph.entries[index];
  const isSync = entry?.what === 'disk' && ['sync', 'syncDirectory'].includes(entry.name) && entry.detail === undefined;
  return isSync && entry.node === store && entry.atUs === atUs ? index : undefined;
}
