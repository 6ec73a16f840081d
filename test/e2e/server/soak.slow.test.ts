import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** A file of the only soak in the folder. Empty until it exists. */
function read(folder: string, name: string): string {
  const path = join(folder, readdirSync(folder)[0] ?? '', name);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

const matches = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, found = '']) => found);

const shownTo = (node: string, history: string) =>
  matches(history, new RegExp(`"delivered","node":"${node}".*"message":"(.+?)"`, 'g'));

const repeat = (folder: string, out: string) => tutti(folder, matches(out, /repeat +tutti (.*)/g)[0]!.split(' '));

describe('tutti cluster soak', () => {
  it('holds under each kind of fault, and a new client reads every accepted message', async () => {
    const folder = temporaryFolder();
    const { code, out, err } = await tutti(folder, ['cluster', 'soak', '--for', '3s', '--out', '.']);
    expect(code, out + err).toBe(0);
    expect(out).toMatch(/[1-9] kills?, [1-9] pauses?, [1-9] cuts?/);
    const history = read(folder, 'history.jsonl');
    const accepted = matches(history, /"accepted","message":"(.+?)"/g);
    expect(accepted).not.toEqual([]);
    for (const node of ['newcomer', 's1r.']) expect(shownTo(node, history)).toEqual(expect.arrayContaining(accepted));
    expect((await repeat(folder, out)).code).toBe(0);
  });

  it('reports a mutant after SIGTERM, and leaves no process', async () => {
    const folder = temporaryFolder();
    const interruptAt = () => {
      const shown = shownTo('ann', read(folder, 'cluster/clients.jsonl'));
      return new Set(shown).size < shown.length && read(folder, 'soak.log').includes('pause of');
    };
    const words = ['cluster', 'soak', '--mutant', 'applies-repeats', '--out', '.'];
    const { code, out, err } = await tutti(folder, words, { interruptAt, signal: 'SIGTERM' });
    expect(code, out + err).toBe(130);
    expect(out).toContain('✗ duplicated');
    expect((await repeat(folder, out)).code).toBe(1);
    const pids = matches(read(folder, 'soak.log'), /runs as process (\d+)/g);
    expect(pids.length).toBeGreaterThanOrEqual(5);
    for (const pid of pids) expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
  });
});
