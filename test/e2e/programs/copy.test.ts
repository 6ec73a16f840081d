import { existsSync, readdirSync, readFileSync, readlinkSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isWindows } from '../../support/platform.ts';
import { scenarioFolder } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const large = Buffer.from(Array.from({ length: 2 ** 20 + 5 }, (_, index) => index % 251));

/** Writes `data/state` three times, and loses power in between. */
function writer() {
  const main = `import * as fs from 'node:fs';
    if (!fs.existsSync('data')) {
      fs.mkdirSync('data/inner', { recursive: true });
      fs.writeFileSync('data/inner/large', Buffer.from(Array.from({ length: 2 ** 20 + 5 }, (_, index) => index % 251)));
      fs.symlinkSync('../../outside', 'data/link');
      fs.writeFileSync('data/state', 'first', { flush: true });
      setTimeout(() => fs.writeFileSync('data/state', 'second', { flush: true }), 1000);
    } else fs.writeFileSync('data/state', 'third');
    setTimeout(() => {}, 1e6);`;
  const scenario = {
    programs: { main: { run: './main.mjs' } },
    workload: { broadcasts: 0 },
    faults: [{ at: '2s', 'power-loss': 'main', restart: '1s' }],
    operations: [{ at: '4s', node: 'main', command: 'end' }],
  };
  return scenarioFolder(scenario, { 'main.mjs': main });
}

describe('replay --copy', () => {
  it('copies a file as it is at that moment, also without power', async () => {
    const { replay } = writer();
    const out = temporaryFolder();
    await replay('--copy', 'main:data/state', join(out, 'a'), '--until', '900ms');
    await replay('--copy', 'main:/app/data/state', join(out, 'new/b'), '--until', '2500ms');
    expect((await replay('--copy', 'main:data/state', out)).code).toBe(0);
    const texts = ['a', 'new/b', 'state'].map((name) => readFileSync(join(out, name), 'utf8'));
    expect(texts).toEqual(['first', 'second', 'third']);
  });

  it('copies a folder with its links, and writes nothing beside the destination', async () => {
    const out = temporaryFolder();
    await writer().replay('--copy', 'main:data/inner/..', join(out, 'copy'), '--until', '900ms');
    expect(readFileSync(join(out, 'copy/inner/large')).equals(large)).toBe(true);
    expect(readlinkSync(join(out, 'copy/link'))).toBe('../../outside');
    expect(readdirSync(out)).toEqual(['copy']);
  });

  it.skipIf(isWindows)('overwrites nothing, and writes through no link', async () => {
    const { replay } = writer();
    const out = temporaryFolder({ state: 'mine' });
    symlinkSync('elsewhere', join(out, 'link'));
    for (const destination of [out, join(out, 'state'), join(out, 'link')]) {
      const { code, err } = await replay('--copy', 'main:data/state', destination);
      expect([code, err]).toEqual([2, expect.stringContaining('exists already')]);
    }
    expect([readdirSync(out), readFileSync(join(out, 'state'), 'utf8')]).toEqual([['link', 'state'], 'mine']);
  });

  it('hides a copy in the project from later runs', async () => {
    const { folder, replay } = writer();
    await replay('--copy', 'main:data', folder);
    await replay('--copy', 'main:.', join(folder, 'all'), '--until', '900ms');
    expect(readFileSync(join(folder, 'all/data/state'), 'utf8')).toBe('first');
    expect(existsSync(join(folder, 'all/all'))).toBe(false);
  });

  it('copies the files of a protocol, to which --exec points', async () => {
    const { replay } = scenarioFolder({ protocol: 'chat-server', workload: { broadcasts: 2 } });
    const out = temporaryFolder();
    expect((await replay('--exec', 'chat1', 'ls')).err).toMatch(/runs a protocol.*--copy chat1:/s);
    await replay('--copy', 'chat1:/', out);
    const files = readdirSync(join(out, 'chat1')).map((name) => readFileSync(join(out, 'chat1', name), 'latin1'));
    expect(files.join()).toMatch(/c\d-2/);
  });

  it.each([
    [['--copy', 'main:data/sate', 'out'], /main has no data\/sate at .*data has inner, link, state/s],
    [['--copy', 'mian:data', 'out'], /no node "mian"; did you mean "main"/],
    [['--copy', 'main:data'], /expected NODE:PATH and a destination/],
    [['--copy', 'main:data', 'out', '--until', '1h'], /the run ends before the requested point/],
    [['--copy', 'main:data', 'out', '--until', '99999'], /the run ends before the requested point/],
    [['--exec', 'main', 'ls'], /under `run:`.*--copy main:/s],
  ])('rejects %j', async (words, message) => {
    expect(await writer().replay(...words)).toEqual({ code: 2, out: '', err: expect.stringMatching(message) });
  });
});
