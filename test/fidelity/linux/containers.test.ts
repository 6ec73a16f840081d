import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, readFileSync, symlinkSync } from 'node:fs';
import { machine } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findBinary } from '../../../src/programs/binaries.ts';
import { craftedImage } from '../../support/images.ts';
import { type LoneOptions, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

/** Packs a folder as the only layer of an image. Its files belong to 70:71. */
function imageOf(root: string, config: object): string {
  const layer = execFileSync('tar', ['-c', '--owner=70', '--group=71', '--mtime=@1000000000', '-C', root, '.'], {
    maxBuffer: 2 ** 26,
  });
  return craftedImage([layer], { config }, (tar) => tar);
}

function busyboxImage(config: object = {}, own = 'of the image'): string {
  const root = temporaryFolder({
    'app/own': `${own}\n`,
    'etc/passwd': 'root:x:0:0::/root:/bin/sh\ndb:x:70:71::/var/db:/bin/sh\n',
    'etc/group': 'db:x:71:\nlog:x:4:db\n',
    'run/old': '',
    'usr/bin/start': '#!/bin/sh\necho "$@"',
    'var/secret': '',
  });
  chmodSync(join(root, 'usr/bin/start'), 0o755);
  chmodSync(join(root, 'var/secret'), 0o640);
  copyFileSync(findBinary('busybox', '.')!, join(root, 'usr/bin/busybox'));
  const links = {
    bin: '/usr/bin',
    'etc/resolv.conf': '/nowhere',
    'var/run': '/run',
    'var/log': '/proc/self/fd/1',
    'var/users': '/etc/passwd',
    ...Object.fromEntries(['sh', 'cat', 'id', 'stat', 'sync', 'sleep'].map((name) => [`usr/bin/${name}`, 'busybox'])),
  };
  for (const [path, target] of Object.entries(links)) symlinkSync(target, join(root, path));
  return imageOf(root, config);
}

function runProgram(main: object, folder = temporaryFolder({ real: '' }), options: LoneOptions = {}) {
  return runAlone(folder, '', { ...options, scenario: { programs: { main } } });
}

describeLinux('a program with an image', ['busybox', 'musl-gcc', 'gcc'], () => {
  beforeEach(() => void vi.stubEnv('XDG_CACHE_HOME', temporaryFolder()));
  afterEach(() => void vi.unstubAllEnvs());

  it('sees the files of the image, and those that an engine generates', () => {
    const exec = `echo /app/* /usr/* /tm[p]; stat -c '%u:%g %a %Y' /var/secret; cat /etc/hostname /var/users
      echo logged > /var/log; cat /etc/resolv.conf`;
    expect(runProgram({ image: busyboxImage(), exec }).lines).toEqual([
      '/app/own /usr/bin /tm[p]',
      '70:71 640 1000000000',
      'main',
      'root:x:0:0::/root:/bin/sh',
      'db:x:70:71::/var/db:/bin/sh',
      'logged',
      expect.stringMatching(/^nameserver /),
    ]);
  });

  it.each([
    [{}, 'entry command'],
    [{ args: ['$HOSTNAME'] }, 'entry main'],
    [{ exec: 'start own' }, 'own'],
    [{ exec: 'start own', args: ['more'] }, 'own more'],
  ])('with %j runs "%s"', (keys, line) => {
    const image = busyboxImage({ Entrypoint: ['start', 'entry'], Cmd: ['command'] });
    expect(runProgram({ image, ...keys }).lines).toEqual([line]);
  });

  it.each([
    [{}, {}, '0 0 /root / '],
    [{ User: 'db', WorkingDir: '/new', Env: ['A=image'] }, {}, '70 71 4 /var/db /new image'],
    [
      { User: 'db', WorkingDir: '/new', Env: ['A=image'] },
      { user: '5:6', cwd: '/app', env: { A: 'a' } },
      '5 6 / /app a',
    ],
  ])('starts as %j and %j say', (config, keys, line) => {
    const exec = 'echo $(id -u) $(id -G) $HOME $PWD "$A"';
    expect(runProgram({ image: busyboxImage(config), exec, ...keys }).lines).toEqual([line]);
  });

  it.each([
    [{}, 'has no command'],
    [{ exec: 'id', user: 'nobody' }, 'no user "nobody"'],
    [{ exec: 'id', mounts: { '/a': './rael' } }, 'no file ./rael'],
    [{ exec: 'id', 'read-only': ['/var', '/dta'] }, 'has no /dta'],
    [{ exec: ['absent'] }, 'cannot start absent'],
    [{ exec: ['/var/secret'] }, 'chmod +x'],
    [{ image: 'oci:absent' }, 'absent'],
  ])('with %j is an error of the scenario', (keys, message) => {
    expect(() => runProgram({ image: busyboxImage(), ...keys })).toThrow(message);
  });

  it.each([
    ['musl-gcc', []],
    ['gcc', []],
    ['musl-gcc', ['-static']],
  ])('runs a binary of %s %j without a shell', (compiler, flags) => {
    const root = temporaryFolder({ 'main.c': '#include <stdio.h>\nint main() { puts("hello"); }', 'store/.keep': '' });
    execFileSync(compiler, ['main.c', '-o', 'main', ...flags], { cwd: root });
    const main = readFileSync(join(root, 'main'), 'latin1');
    const linker = /\/lib[\w/]*\/ld-[\w.-]+/.exec(main)?.[0];
    // Only the image has the targets of these links.
    const script = 'for f; do mkdir -p .$(dirname $f); cp $f store; ln -s /store/$(basename $f) .$f; done';
    const libc = compiler === 'gcc' ? [`/lib/${machine()}-linux-gnu/libc.so.6`] : [];
    execFileSync('sh', ['-ec', script, 'sh', ...(linker === undefined ? [] : [linker]), ...libc], { cwd: root });
    expect(runProgram({ image: imageOf(root, { Cmd: ['/main'] }) }).lines).toEqual(['hello']);
  });

  it.each([true, false])('reads and writes its mounts, but not the real files (image: %s)', (hasImage) => {
    const folder = temporaryFolder({ 'conf/a': 'a\n', b: 'b\n' });
    copyFileSync(findBinary('busybox', '.')!, join(folder, 'conf/echo'));
    symlinkSync('/etc/hostname', join(folder, 'conf/link'));
    const mounts = { '/app': './conf', '/var/run/secrets/b': './b' };
    const exec = 'echo c >> /app/a; /app/echo /app/*; cat /app/a /app/link /run/secrets/b';
    const { lines } = runProgram({ ...(hasImage && { image: busyboxImage() }), exec, mounts }, folder);
    expect(lines).toEqual(['/app/a /app/echo /app/link', 'a', 'c', 'main', 'b']);
    expect(readFileSync(join(folder, 'conf/a'), 'utf8')).toBe('a\n');
  });

  it.each([
    ['/mnt', ['/app/new', '/mnt/run/new', '/data/new', '/dev/null']],
    ['/', ['/mnt/a', '/mnt/new', '/mnt/run/new', '/data/new', '/dev/null']],
  ])('with a read-only %s writes only elsewhere, also after a power loss', (path, writable) => {
    const exec = `for f in /app/new /mnt/a /mnt/new /mnt/run/new /data/new /dev/null; do
      (echo > $f) 2> /dev/null && echo $f; done; sleep 1000`;
    const image = busyboxImage({ Volumes: { '/data': {} } });
    const main = { image, exec, mounts: { '/mnt': '.' }, tmpfs: ['/mnt/run'], 'read-only': [path] };
    const faults = [{ at: '1s', 'power-loss': 'main', restart: '1s' }];
    expect(runProgram(main, temporaryFolder({ a: '' }), { faults }).lines).toEqual([...writable, ...writable]);
  });

  it('cannot change a read-only mount in any other way', () => {
    const changes = ['rm a', 'mv a b', 'mkdir b', 'ln -s a b', 'chmod 600 a', 'touch a', 'truncate -s 1 a', 'mkfifo b'];
    const exec = [...changes.map((change) => `busybox ${change}`), 'busybox ln a /app/a', 'cat a'].join(' || ');
    const main = { image: busyboxImage(), exec, cwd: '/mnt', mounts: { '/mnt': '.' }, 'read-only': ['/mnt'] };
    expect(runProgram(main, temporaryFolder({ a: 'old\n' })).lines).toEqual([
      ...changes.map(() => expect.stringContaining('Read-only file system')),
      expect.stringContaining('cross-device'),
      'old',
    ]);
  });

  it.each([
    ['deploy', '/app/own /app/set /data/new /mnt/new /var/db/new'],
    ['crash', '/app/new /app/set /data/new /mnt/new /var/db/new'],
  ])('has after a %s, and after a later power loss, the files %s', (fault, files) => {
    const change = 'busybox rm /app/own; for d in /app /data /mnt /var/db; do echo > $d/new; done; sync';
    const main = {
      image: busyboxImage({ Volumes: { '/data': {} } }),
      init: true,
      setup: 'echo > /app/set',
      exec: `if [ -e /data/new ]; then echo /app/* /data/* /mnt/n* /var/db/*; else ${change}; fi; sleep 1000`,
      mounts: { '/mnt': '.' },
      volumes: ['/var/db'],
    };
    const faults = [
      { at: '1s', [fault]: 'main', restart: '1s' },
      { at: '20s', 'power-loss': 'main', restart: '1s' },
    ];
    expect(runProgram(main, undefined, { faults }).lines.map((line) => line.replace('ends with SIGTERM', ''))).toEqual([
      files,
      files,
    ]);
  });

  it.each(['crash', 'power-loss'])('keeps its disk and the result of setup through a %s, but no tmpfs', (fault) => {
    const exec = 'echo /data/* /run/*; echo > /data/new; echo > /run/new; sync; sleep 1000';
    const main = {
      image: busyboxImage({ Volumes: { '/data': {} } }),
      setup: 'echo > /data/set',
      exec,
      tmpfs: ['/var/run'],
    };
    const { lines } = runProgram(main, undefined, { faults: [{ at: '1s', [fault]: 'main', restart: '1s' }] });
    expect(lines).toEqual(['/data/set /run/*', '/data/new /data/set /run/*']);
  });

  it.each([
    ['SIGINT', {}, 'INT'],
    ['3', {}, 'QUIT'],
    ['SIGINT', { 'stop-signal': 'SIGTERM' }, 'TERM'],
  ])('with the stop signal %s and %j gets SIG%s', (StopSignal, keys, line) => {
    const exec = 'for name in INT QUIT TERM; do trap "echo $name; exit" $name; done; sleep 1000 & wait';
    const faults = [{ at: '1s', deploy: 'main', restart: '1s' }];
    expect(runProgram({ image: busyboxImage({ StopSignal }), exec, ...keys }, undefined, { faults }).lines).toEqual([
      line,
    ]);
  });

  it('gets the files, variables and stop signal of its next image at an upgrade, and keeps its volumes', () => {
    const Volumes = { '/data': {} };
    const exec = `echo $V /data/* /run/* $(cat /app/own /built); echo > /data/$V; echo > /run/$V; sync
      for name in INT QUIT; do trap "echo $name; exit 0" $name; done; sleep 1000 & wait`;
    const main = {
      image: busyboxImage({ Volumes, Env: ['V=1'], StopSignal: 'SIGINT' }),
      setup: 'echo built-$V > /built',
      exec,
      upgrade: { image: busyboxImage({ Volumes, Env: ['V=2'], StopSignal: 'SIGQUIT' }, 'newer') },
    };
    const faults = ['upgrade', 'power-loss', 'deploy'].map((verb, index) => ({ at: `${index + 1}s`, [verb]: 'main' }));
    expect(
      runProgram(main, undefined, { faults }).lines.map((line) => line.replace(/^ends with exit code 0/, '')),
    ).toEqual([
      '1 /data/* /run/old of the image built-1',
      'INT',
      '2 /data/1 /run/old newer built-2',
      '2 /data/1 /data/2 /run/2 /run/old newer built-2',
      'QUIT',
      '2 /data/1 /data/2 /run/old newer built-2',
    ]);
  });

  it.each([
    [{}, ['1 0', '1 11']],
    [{ 'stop-signal': 'SIGKILL' }, ['1 0', '1 1']],
    [{ init: true }, ['2 0', '2 1']],
  ])('without a signal handler and with %j, has these pids and start times in a deploy: %j', (keys, starts) => {
    const main = { image: busyboxImage(), exec: 'echo $$ $(($(busybox date +%s) % 60)); exec sleep 1000', ...keys };
    const { lines } = runProgram(main, undefined, { faults: [{ at: '1s', deploy: 'main', restart: '100ms' }] });
    expect(lines.map((line) => line.replace(/^\D+/, ''))).toEqual(starts);
  });

  it('is ready when the health check of its image passes', () => {
    const image = busyboxImage({ Healthcheck: { Test: ['CMD', 'stat', '/run/ready'] } });
    const programs = {
      main: { image, exec: 'sleep 3; echo ready; echo > /run/ready; sleep 1000' },
      next: { image, exec: 'echo next; echo > /run/ready; sleep 1000', after: ['main'] },
    };
    expect(runAlone(temporaryFolder(), '', { scenario: { programs } }).lines).toEqual(['ready', 'next']);
  });

  it('keeps the unsynced files of its startup through a power loss', () => {
    const exec = 'echo /data/*; for name in a b c d; do echo > /data/$name; done; sleep 1000';
    const main = { image: busyboxImage({ Volumes: { '/data': {} } }), exec, ready: 'stat /data/d' };
    const faults = [{ at: '1ms', 'power-loss': 'main', restart: '1s' }];
    for (const seed of [1, 2, 3])
      expect(runProgram(main, undefined, { seed, faults }).lines.at(-1)).toBe('/data/a /data/b /data/c /data/d');
  });

  it.each([
    ['stops cleanly', '', 0, '/data/made'],
    ['fails to stop', '', 1, '/data/*'],
    ['looks for a peer', 'busybox nc peer 1 2> /dev/null || true', 0, '/data/*'],
  ])('begins with the disk of a first start only if that needs no help: it %s', (_, extra, code, line) => {
    const exec = `echo /data/*; trap 'exit ${code}' TERM; ${extra}
      echo > /data/made; sleep 1000 & wait`;
    const main = { image: busyboxImage({ Volumes: { '/data': {} } }), exec, ready: 'stat /data/made' };
    const folder = temporaryFolder();
    const [cold, warm] = [runProgram(main, folder), runProgram(main, folder)];
    expect(cold.lines[0]).toBe(line);
    expect(warm.result.digest).toBe(cold.result.digest);
  });

  it('has the same digest with another cache', () => {
    const exec = 'cat /proc/self/maps; stat /bin/ /bin/sh; echo /*';
    const [first, second] = ['a', 'a/longer/path'].map((path) => {
      vi.stubEnv('XDG_CACHE_HOME', join(temporaryFolder(), path));
      const { lines, result } = runProgram({ image: busyboxImage(), exec });
      return { lines, digest: result.digest };
    });
    expect(first?.lines).toContainEqual(expect.stringContaining('/usr/bin/busybox'));
    expect(second).toEqual(first);
  });
});

describeLinux('a program whose line has a variable', ['sh'], () => {
  it('gets its stop signal', () => {
    const files = { '/serve': 'trap "echo $WORD; exit" TERM; sleep 1000 & wait' };
    const faults = [{ at: '1s', deploy: 'main', restart: '1s' }];
    expect(runProgram({ exec: 'WORD=$HOME sh /serve', files }, undefined, { faults }).lines).toEqual(['/home/app']);
  });
});
