/** tshark, with its default settings, reads the captures of real servers. */
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

/** `field` has the text of a message that a client sends. */
const systems = [
  ['redis-server', 'scenarios/examples/linux/redis/redis-always.yaml', 'redis', 'resp.bulk_string.value'],
  ['postgres', 'scenarios/examples/linux/postgres/outbox-locked.yaml', 'db', 'pgsql.val.data'],
  ['mosquitto', 'test/fixtures/mqtt/mqtt.yaml', 'broker', 'mqtt.msg'],
] as const;

const damage =
  '_ws.malformed || _ws.expert.severity == error || tcp.analysis.lost_segment || tcp.analysis.ack_lost_segment';

function tshark(folder: string, filter: string, field: string): string[] {
  const checksums = ['-o', 'ip.check_checksum:TRUE', '-o', 'tcp.check_checksum:TRUE'];
  const words = ['-r', join(folder, 'run.pcapng'), '-N', 'n', ...checksums, '-Y', filter, '-T', 'fields', '-e', field];
  const output = execFileSync('tshark', words, { encoding: 'utf8', stdio: 'pipe', maxBuffer: 1 << 28 });
  return output.split(/[\n,]/).filter((value) => value !== '');
}

for (const [binary, file, server, field] of systems) {
  const faults = [
    { at: '500ms', disconnect: 'c1', for: '400ms', silent: true },
    { at: '1200ms', crash: server, restart: '200ms' },
    { at: '2200ms', 'power-loss': server, restart: '200ms' },
  ];
  const network = { loss: '10%', duplicate: '5%', reorder: '20%' };

  async function run(folder: string, keys: object) {
    const all = {
      workload: { broadcasts: 30, every: '100ms', size: '16B..150KiB' },
      heal: { within: '60s' },
      ...keys,
    };
    const settings = Object.entries(all).flatMap(([key, value]) => ['--set', `${key}=${JSON.stringify(value)}`]);
    await tutti(folder, ['run', resolve(file), ...settings, '--pcap', 'run.pcapng']);
  }

  function sentIds(folder: string): Set<string> {
    const values = tshark(folder, `ip.dst_host == "${server}"`, field);
    return new Set(values.flatMap((hex) => /^c\d-\d+/.exec(Buffer.from(hex.slice(0, 32), 'hex').toString()) ?? []));
  }

  describeLinux(`the capture of ${binary}`, [binary, 'tshark'], () => {
    it('has every message', async () => {
      const folder = temporaryFolder();
      await run(folder, { faults: [] });
      expect(tshark(folder, damage, '_ws.col.Info')).toEqual([]);
      expect(sentIds(folder).size).toBe(30);
    });

    it('stays readable with faults', async () => {
      const folder = temporaryFolder();
      await run(folder, { faults, network });
      expect(tshark(folder, damage, '_ws.col.Info')).toEqual([]);
      expect(tshark(folder, 'tcp.analysis.retransmission', 'frame.number')).not.toEqual([]);
      expect(sentIds(folder).size).toBeGreaterThan(10);
    });
  });
}
