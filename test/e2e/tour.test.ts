import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../support/temporary-folder.ts';

it('`npm start` shows the table of a plan, a lost message, its proven fix, and a large room', () => {
  // The folder has no source, so a second build would fail.
  const folder = temporaryFolder({ 'package.json': readFileSync('package.json', 'utf8') });
  symlinkSync(resolve('dist'), join(folder, 'dist'));
  const env = { PATH: process.env.PATH, HOME: process.env.HOME, TMPDIR: folder, NO_COLOR: '1' };
  const out = execFileSync('npm', ['start'], { cwd: folder, env, encoding: 'utf8' });

  expect(out).toMatch(/crashes +✓/);
  expect(out).toMatch(/loses power +#1/);
  expect(out).toMatch(/✗ lost .*\(persisted\)/);
  expect(readFileSync(/in a browser: (.*)/.exec(out)![1]!, 'utf8')).toContain('c2-s1');
  expect(out).toMatch(/✓ +held +no longer fails +chat.*\n.*[4-8] of 8 failed before, 0 of 8 now/);
  expect(out).toMatch(/✓ +held +1,\d{3},\d{3} deliveries checked/);
});
