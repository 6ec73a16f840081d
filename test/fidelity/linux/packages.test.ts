import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, realpathSync, utimesSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { linesOf, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

const project = (files = {}) => realpathSync(temporaryFolder({ 'package.json': '{}', ...files }));
const execute = (folder: string, exec: string) =>
  runAlone(folder, '', { key: 'exec', program: { exec }, within: '5s' });

const systemPython = '/usr/bin/python3';
const pyenv = join(homedir(), '.pyenv/versions');
const otherPythons = (existsSync(pyenv) ? readdirSync(pyenv) : []).filter((version) => version.startsWith('3.11'));
const pythons = [systemPython, ...otherPythons.map((version) => join(pyenv, version, 'bin/python3'))];

describeLinux('Python', [systemPython], () => {
  const layouts = pythons.flatMap((python) => [
    [python, 'inside', '--symlinks'],
    [python, 'inside', '--copies'],
    [python, 'outside', '--symlinks'],
  ]);

  it.each(layouts)('runs a script in an environment of %s, %s the project, with %s', (python, place, option) => {
    const folder = project({ 'editable/mine.py': 'name = "mine"' });
    const venv = join(place === 'inside' ? folder : project(), '.venv');
    execFileSync(python, ['-m', 'venv', '--without-pip', option, venv]);
    const [version] = readdirSync(join(venv, 'lib'));
    writeFileSync(join(venv, 'lib', version!, 'site-packages/mine.pth'), join(folder, 'editable'));
    const script = join(venv, 'bin/tool');
    const code = 'import mine, sys; print(mine.name, sys.version, sys.base_prefix)';
    writeFileSync(script, `#!${venv}/bin/python\n${code}\n`, { mode: 0o755 });
    const real = execFileSync(script, { encoding: 'utf8', env: {} }).trim();
    expect(execute(folder, script).lines).toEqual([real]);
  });

  it('uses valid bytecode, ignores stale bytecode, and writes none', () => {
    const folder = project({ 'valid.py': `text = "${'x'.repeat(200_000)}"`, 'stale.py': 'print("old")' });
    utimesSync(join(folder, 'stale.py'), 1e9, 1e9);
    execFileSync(systemPython, ['-m', 'compileall', '-q', folder]);
    writeFileSync(join(folder, 'stale.py'), 'print("new")');
    const { lines } = execute(folder, `${systemPython} -v -c 'import valid, stale'`);
    expect(lines).toContain('new');
    expect(lines.filter((line) => line.includes(' matches /app/'))).toEqual([expect.stringContaining('valid.py')]);
    expect(lines.filter((line) => line.startsWith('# created'))).toEqual([]);
  });

  it('has the same digest whenever the project was compiled', () => {
    const digests = [1e9, 2e9].map((seconds) => {
      const folder = project({ 'table.py': '' });
      utimesSync(join(folder, 'table.py'), seconds, seconds);
      execFileSync(systemPython, ['-m', 'compileall', '-q', '.'], { cwd: folder });
      return execute(folder, 'cksum __pycache__/*').result.digest;
    });
    expect(digests[0]).toBe(digests[1]);
  });
});

describeLinux('an installed package', ['nginx', 'mosquitto', 'redis-server'], () => {
  it('starts with the configuration that it installed', () => {
    const { lines, ending } = execute(project(), "nginx -g 'daemon off;'");
    expect(ending, lines.join('\n')).toBeUndefined();
    expect(execute(project(), 'nginx -T').lines.join('\n')).toContain('/etc/nginx/sites-enabled/default');
  });

  it('has its user and empty directories', () => {
    const script =
      'mosquitto -h >/dev/null || id -gn mosquitto; find /run/mosquitto /var/l*/mosquitto -printf "%p %u\\n"';
    expect(execute(project(), script).lines).toEqual([
      'mosquitto',
      '/run/mosquitto mosquitto',
      '/var/lib/mosquitto mosquitto',
      '/var/log/mosquitto mosquitto',
    ]);
  });

  it('sees nothing of other packages', () => {
    const script = 'nginx -v; cat /etc/passwd /etc/group; ls /etc /run /var/lib /var/log';
    expect(readFileSync('/etc/passwd', 'utf8')).toContain('mosquitto');
    const output = execute(project(), script).lines.join('\n');
    expect(output).toContain('www-data');
    expect(output).not.toMatch(/mosquitto|redis|shadow$/m);
  });
});

describeLinux('a package that generates its configuration', ['pg_conftool'], () => {
  it('sees that configuration, but not the clusters of the real machine', () => {
    const file = '/etc/postgresql-common/createcluster.conf';
    const { lines } = execute(project(), `pg_conftool >/dev/null 2>&1 || find /etc/postgresql; cat ${file}`);
    expect(lines).toEqual(['/etc/postgresql', ...linesOf(readFileSync(file, 'utf8'))]);
  });
});
