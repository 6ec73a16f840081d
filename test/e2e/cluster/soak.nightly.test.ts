import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { minFaults, soak } from './soak/soak.ts';

/** Empty until the file exists. */
function read(folder: string, name: string): string {
  const path = join(folder, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

const matches = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, found = '']) => found);

const shownTo = (node: string, history: string) =>
  matches(history, new RegExp(`"delivered","node":"${node}".*"message":"(.+?)"`, 'g'));

const forMs = 1_000 * Number(process.env.TUTTI_SOAK_SECONDS ?? 3);

describe('a real cluster under kills, pauses and partitions', { timeout: forMs + 400_000 }, () => {
  it('passes, and a new client reads every acknowledged message', async () => {
    const folder = temporaryFolder();
    const result = await soak({ folder, forMs });
    expect(result, read(folder, 'soak.log')).toMatchObject({ problems: [], isFinished: true });
    for (const count of Object.values(result.faults)) expect(count).toBeGreaterThanOrEqual(minFaults(forMs));
    const { code, out, err } = await tutti(folder, ['check', result.history]);
    expect(code, out + err).toBe(0);
    const history = read(folder, 'history.jsonl');
    const acknowledged = matches(history, /"acknowledged","message":"(.+?)"/g);
    expect(acknowledged).not.toEqual([]);
    for (const node of ['newcomer', 's1r.'])
      expect(shownTo(node, history)).toEqual(expect.arrayContaining(acknowledged));
  });

  it('fails with a mutant, and leaves no process', async () => {
    const folder = temporaryFolder();
    const hasDuplicateAndPause = () => {
      const shown = shownTo('ann', read(folder, 'cluster/clients.jsonl'));
      return new Set(shown).size < shown.length && read(folder, 'soak.log').includes('pause of');
    };
    const stop = new AbortController();
    const soaking = soak({ folder, forMs: 60_000, mutant: 'applies-repeats', signal: stop.signal });
    await vi.waitUntil(hasDuplicateAndPause, { timeout: 180_000 }).finally(() => stop.abort());
    const { history } = await soaking;
    const { code, out, err } = await tutti(folder, ['check', history, '--unfinished', '--json']);
    expect(code, out + err).toBe(1);
    expect(JSON.parse(out).counts.violated.duplicated).toBeGreaterThan(0);
    const pids = matches(read(folder, 'soak.log'), /runs as process (\d+)/g);
    expect(pids.length).toBeGreaterThanOrEqual(5);
    for (const pid of pids) expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
  });
});
