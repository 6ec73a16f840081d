import { expect, it } from 'vitest';
import { watchPacketFaults } from '../../../../src/run/nemesis/packet-faults.ts';
import type { Fate } from '../../../../src/simulator/network/packet-fate.ts';

it.each([
  ['lost udp', 'drop'],
  ['duplicated udp', 'duplicate'],
  ['lost data, data, fin', 'retransmission'],
  ['lost ack, fin', 'retransmission'],
  ['lost fin, fin', 'retransmission'],
  ['lost data, fin', 'retransmission, broken-connection'],
  ['lost data, rst', 'retransmission, broken-connection'],
  ['lost syn, lost syn', 'retransmission, broken-connection'],
])('reports the packets "%s" as %s', (packets, expected) => {
  const faults: string[] = [];
  let nowUs = 0;
  const watch = watchPacketFaults(
    { packetSent() {}, packetFailed: (_from, _to, name) => faults.push(name) },
    () => nowUs++,
  );
  for (const text of packets.split(', ')) {
    const kind = text.replace(/lost |duplicated /, '');
    const packet = kind === 'udp' ? { kind } : { kind, connection: 'c1.1', sequence: 0 };
    const lossReason = text.startsWith('lost') ? 'drop' : undefined;
    const duplicateDelayUs = text.startsWith('duplicated') ? 1 : -1;
    watch(1, 2, packet, {
      arrivesNormally: kind === text,
      lossReason,
      flips: 0,
      stragglerDelayUs: -1,
      duplicateDelayUs,
    } as Fate);
  }
  expect(faults.join(', ')).toBe(expected);
});
