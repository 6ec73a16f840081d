import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../support/temporary-folder.ts';

it('`npm start` shows a lost message, its page, and three runs that hold', () => {
  // The folder has no source, so a second build would fail.
  const folder = temporaryFolder({ 'package.json': readFileSync('package.json', 'utf8') });
  symlinkSync(resolve('dist'), join(folder, 'dist'));
  const env = { PATH: process.env.PATH, HOME: process.env.HOME, NO_COLOR: '1' };
  const out = execFileSync('npm', ['start'], { cwd: folder, env, encoding: 'utf8' });

  expect(out).toMatch(/✗ lost .*\(persisted\)/);
  expect(out).toMatch(/! .* loses power/);
  expect(out).toContain('open failures/tour.html');
  expect(readFileSync(join(folder, 'failures/tour.html'), 'utf8')).toContain('ack-before-sync');
  expect(out).toMatch(/✓ held +chat-server +[1-9]\d* deliveries checked +1 power loss/);
  expect(out).toMatch(/✓ held +rooms +[1-9]\d* deliveries checked +1 power loss/);
  expect(out).toMatch(/✓ held +rooms +1,\d{3},\d{3} deliveries checked/);
});
