import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { simulatedProgram } from '../../support/simulated-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

function outputOf(folder: string, setup: string, exec: string): readonly string[] {
  const { simulator, printed } = simulatedProgram(join(folder, 'unused'), {
    run: undefined,
    setup: ['sh', '-ec', setup],
    exec: ['sh', '-c', exec],
  });
  simulator.run();
  return printed.slice(0, -1).join('\n').split('\n');
}

describeLinux('setup', [], () => {
  let cache = '';
  beforeEach(() => {
    cache = temporaryFolder({});
    vi.stubEnv('XDG_CACHE_HOME', cache);
  });
  afterEach(() => void vi.unstubAllEnvs());

  it('leaves the same files to each run', () => {
    const folder = temporaryFolder({ gone: '', kept: '', 'old/file': 'moved\n' });
    const setup = 'echo $HOSTNAME > /a; ln /a /b; ln -s /b link; rm gone; mv old new';
    for (let run = 0; run < 2; run++) {
      const lines = outputOf(folder, setup, 'echo more >> /a; echo *; cat link new/file');
      expect(lines).toEqual(['kept link new', 'server', 'more', 'moved']);
    }
  });

  it('runs again only if a file that it has read has another content', () => {
    const folder = temporaryFolder({ 'schema.sql': 'one\n' });
    const runWith = (name: string, text: string) => {
      writeFileSync(join(folder, name), text);
      rmSync(join(cache, 'tutti'), { recursive: true, force: true });
      const [line] = outputOf(folder, 'cp schema.sql /data', 'cat /data');
      return { line, hasRun: readdirSync(cache).length > 0 };
    };
    expect(runWith('schema.sql', 'one\n')).toEqual({ line: 'one', hasRun: true });
    expect(runWith('schema.sql', 'one\n')).toEqual({ line: 'one', hasRun: false });
    expect(runWith('client.js', '')).toEqual({ line: 'one', hasRun: false });
    expect(runWith('schema.sql', 'two\n')).toEqual({ line: 'two', hasRun: true });
  });

  it.each([
    ['echo no such table; exit 3', 'the setup of server ends with exit code 3 after it printed "no such table"'],
    ['echo nonsense > /dev/tutti', /the setup of server (?!server)/],
    ['sleep 1000', 'the setup of server does not end within 10 virtual minutes'],
  ])('reports the failure of %s', (setup, message) => {
    expect(() => outputOf(temporaryFolder({}), setup, 'true')).toThrow(message);
  });
});
