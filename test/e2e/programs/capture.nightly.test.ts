/** The file of `--pcap`. `test/linux/capture.nightly.test.ts` has tshark check its content. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { twoPeople } from '../../support/failures.ts';
import { chatProgram, lateCrash } from '../../support/fixture-chat.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function chat(traits: string, keys: object): string {
  const programs = {
    server: chatProgram('server', traits),
    client: { ...chatProgram('client', traits), role: 'client' },
  };
  return temporaryFolder({ 'chat.yaml': JSON.stringify({ programs, topology: { rooms: ['general'] }, ...keys }) });
}

/** Expects that the file ends with a whole block. */
function countBlocks(file: string): number {
  const bytes = readFileSync(file);
  let [count, at] = [0, 0];
  for (; at < bytes.length; count++) at += Math.max(1, bytes.readUInt32LE(at + 4));
  expect(at).toBe(bytes.length);
  return count;
}

it('is the same for a run and its replay, and changes neither', async () => {
  const folder = chat('memory', { workload: { broadcasts: 5 }, heal: { within: '5s' }, ...lateCrash });
  const digestWith = async (...words: string[]) =>
    scenarioOf(await reportOf(folder, 'run', 'chat.yaml', ...words)).counters.digest;
  expect(await digestWith('--pcap', 'run.pcapng', '--trace', 'run.jsonl')).toBe(await digestWith());
  const [failure] = readdirSync(join(folder, 'failures')).filter((name) => name.endsWith('.json'));
  expect((await tutti(folder, ['replay', `failures/${failure}`, '--pcap', 'replay.pcapng'])).code).toBe(1);
  expect(countBlocks(join(folder, 'run.pcapng'))).toBeGreaterThan(20);
  expect(readFileSync(join(folder, 'replay.pcapng'))).toEqual(readFileSync(join(folder, 'run.pcapng')));
});

it('has only whole packets after an interrupt', async () => {
  const folder = chat('plain', { workload: { broadcasts: 20_000, size: '4KiB' } });
  const file = join(folder, 'run.pcapng');
  const interruptAt = () => (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0;
  expect((await tutti(folder, ['run', 'chat.yaml', '--pcap', file, '--show-secrets'], { interruptAt })).code).toBe(130);
  expect(countBlocks(file)).toBeGreaterThan(20);
});

it('is reported as incomplete if the disk is full', async () => {
  const folder = chat('plain', { workload: { broadcasts: 20 } });
  const { code, err } = await tutti(folder, ['run', 'chat.yaml', '--pcap', 'run.pcapng'], { maxFileBlocks: 2 });
  expect([code, err]).toEqual([2, expect.stringContaining('the capture is incomplete')]);
});

it('is refused for a protocol', async () => {
  const folder = temporaryFolder();
  const { code, err } = await tutti(folder, ['run', resolve(twoPeople), '--pcap', 'run.pcapng']);
  expect([code, err]).toEqual([2, expect.stringMatching(/--pcap: .* not TCP/)]);
  expect(existsSync(join(folder, 'run.pcapng'))).toBe(false);
});
