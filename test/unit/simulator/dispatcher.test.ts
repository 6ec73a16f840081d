import { describe, expect, it } from 'vitest';
import type { AnyPacket, Host, Process } from '../../../src/contract/index.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { type Boot, testSimulator } from '../../support/test-simulator.ts';

/** A simulator that calls `onEntry` for each trace entry, before the event is handled. */
function worldWith(boots: readonly Boot[], onEntry: (entry: TraceEntry, crash: (id: number) => void) => void) {
  const entries: string[] = [];
  const made = testSimulator(boots, {
    tracer: {
      record: (entry) => {
        entries.push(`${entry.what} ${entry.node}`);
        onEntry(entry, (id) => made.simulator.nodeControl.crash(id));
      },
    },
  });
  made.simulator.run();
  return { ...made, entries };
}

describe('an event at a node', () => {
  it('does not reach a process that crashes between a sync and its callback', () => {
    const heard: string[] = [];
    const writer: Boot = (host: Host<AnyPacket>): Process<AnyPacket> => {
      const sync = () => host.disk.sync('log', () => heard.push('synced'));
      host.disk.write('log', 0, Uint8Array.of(1), () => {
        heard.push('written');
        sync();
      });
      return { receive: () => undefined };
    };
    const { simulator } = worldWith([writer], ({ what, name, node }, crash) => {
      if (what === 'disk' && name === 'sync') crash(node);
    });
    expect(heard).toEqual(['written']);
    expect(simulator.node(1).state).toBe('down');
  });

  it('does not reach a process that crashes as the packet arrives', () => {
    const heard: number[] = [];
    const speaker: Boot = (host) => {
      if (host.id === 1) for (let nth = 1; nth <= 3; nth++) host.send(2, { kind: 'say', nth } as AnyPacket);
      return { receive: (_from, packet) => void heard.push((packet as AnyPacket & { nth: number }).nth) };
    };
    const { entries } = worldWith([speaker, speaker], ({ what, detail }, crash) => {
      if (what === 'receive' && 'nth' in detail && detail.nth === 2) crash(2);
    });
    expect(heard).toEqual([1]);
    expect(entries.filter((entry) => entry.startsWith('lost'))).toEqual(['lost 1']);
  });
});
