/** `exec:` with a command that is a shim of a version manager. */
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

const scenario = `programs:
  client: { exec: tool, role: client }
topology: { rooms: [general] }
workload: { broadcasts: 1 }`;

/** The project's `.version` chooses `tool` 2. The system has another `tool`, later on the PATH. */
async function outputWith(shim: (root: string) => string | { link: string }): Promise<string> {
  const root = temporaryFolder();
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `#!/bin/sh\n${text}\n`);
    chmodSync(join(root, path), 0o755);
  };
  write('versions/2/bin/tool', 'echo the chosen tool >&2; exit 1');
  write('system/bin/tool', 'echo the system tool >&2; exit 1');
  write('bin/pyenv', 'test "$1" = which && echo "$PYENV_ROOT/versions/$(cat .version)/bin/$2"');
  for (const name of ['asdf', 'mise']) write(`bin/${name}`, `echo "${root}/versions/$(cat .version)/bin/$2"`);
  const content = shim(root);
  mkdirSync(join(root, 'shims'));
  if (typeof content === 'string') write('shims/tool', content);
  else symlinkSync(content.link, join(root, 'shims/tool'));
  const folder = temporaryFolder({ 'chat/tutti.yaml': scenario, 'chat/.version': '2' });
  const PATH = `${root}/shims:${root}/bin:${root}/system/bin:${process.env.PATH}`;
  const { out, err } = await tutti(folder, ['run', 'chat/tutti.yaml'], { environment: { PATH } });
  return (out + err).replaceAll(root, '');
}

describeLinux('exec with a shim', [], () => {
  it.each<[string, Parameters<typeof outputWith>[0]]>([
    ['pyenv', (root) => `export PYENV_ROOT="${root}"\nexec "${root}/bin/pyenv" exec "$program" "$@"`],
    ['asdf', () => 'exec asdf exec "tool" "$@"'],
    ['mise', (root) => ({ link: `${root}/bin/mise` })],
  ])('of %s runs the binary that the shell would run', async (_, shim) => {
    const output = await outputWith(shim);
    expect(output).toContain('the chosen tool');
    expect(output).not.toContain('shim');
  });

  it('of an unknown manager warns, and names both', async () => {
    const output = await outputWith(() => 'other-manager tool');
    expect(output).toContain('the system tool');
    expect(output).toMatch(/\/system\/bin\/tool.*\/shims\/tool/s);
  });
});
