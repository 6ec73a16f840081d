import { expect, it, vi } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux, expectSameOutput } from './compare.ts';

function outputOf(script: string, program: object = {}): readonly string[] {
  const folder = temporaryFolder({ 'package.json': '{}' });
  return runAlone(folder, '', { key: 'exec', program: { exec: ['sh', '-c', script], ...program } }).lines;
}

const files = {
  '/etc/passwd': 'root:x:0:0::/root:/bin/sh\ndb:x:70:71::/data:/bin/sh\n',
  '/etc/group': 'root:x:0:\ndb:x:71:\nlogs:x:4:web,db\n',
};

describeLinux('root', ['gcc'], () => {
  it.runIf(process.getuid?.() === 0).each(['users.c', 'chroot.c'])('runs %s as on Linux', (file) => {
    expectSameOutput(file, { program: { user: 'root' } });
  });
});

describeLinux('user', [], () => {
  it.each([
    ['root', 'uid=0(root) gid=0(root) groups=0(root) /root'],
    ['db', 'uid=70(db) gid=71(db) groups=71(db),4(logs) /data'],
    [70, 'uid=70(db) gid=71(db) groups=71(db),4(logs) /data'],
    ['db:logs', 'uid=70(db) gid=4(logs) groups=4(logs) /data'],
    ['999:998', 'uid=999 gid=998 groups=998 /'],
    ['chat', 'uid=1000(chat) gid=1000(chat) groups=1000(chat) /home/app'],
  ])('resolves %s', (user, line) => {
    expect(outputOf('echo $(id) $HOME', { user, files })).toEqual([line]);
  });

  it('adds a name to the accounts of the system', () => {
    expect(outputOf('id -un; id -un 0', { user: 'chat' })).toEqual(['chat', 'root']);
  });

  it('is unprivileged by default, and owns the project', () => {
    const script = 'id -un; chown 0 . 2>/dev/null || echo refused; stat -c %u . /usr/bin; stat -c %a /tmp';
    expect(outputOf(script)).toEqual(['app', 'refused', '1000', '0', '1777']);
  });

  it('keeps the owners that setup has set', () => {
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder({}));
    const setup = 'mkdir /data; touch /data/log; chown -R 70:71 /data /var/log';
    const lines = outputOf('stat -c %u:%g /data /data/log /var/log', { user: 'root', setup });
    vi.unstubAllEnvs();
    expect(lines).toEqual(['70:71', '70:71', '70:71']);
  });

  it('may raise the limit of descriptors', () => {
    const [line] = outputOf('ulimit -Sn 65536 && grep "open files" /proc/self/limits');
    expect(line).toMatch(/^Max open files +65536 +524288 +files/);
  });

  it.each([
    [{ exec: 'true', user: 'a b' }, /expected a user/],
    [{ run: 'main.js', user: 'root' }, /user needs exec/],
    [{ run: 'main.js', init: true }, /init needs exec/],
  ])('refuses %j', (program, message) => {
    expect(() => runAlone(temporaryFolder({ 'main.js': '' }), '', { scenario: { programs: { program } } })).toThrow(
      message,
    );
  });
});

describeLinux('chroot', ['chroot'], () => {
  it('needs root', () => {
    expect(outputOf('chroot / true 2>/dev/null || echo refused')).toEqual(['refused']);
    expect(outputOf('chroot --userspec=70:71 / id -u', { user: 'root' })).toEqual(['70']);
  });
});

describeLinux('an entrypoint', ['gosu', 'setpriv', 'su', 'runuser'], () => {
  it.each(['su db', 'su - db', 'runuser db'])('changes the user with %s', (command) => {
    expect(outputOf(`mkdir /data; ${command} -c 'id -u; id -G'`, { user: 'root', files })).toEqual(['70', '71 4']);
  });

  it.each(['gosu db', 'setpriv --reuid db --regid db --init-groups --inh-caps=-all'])('drops root with %s', (drop) => {
    const server = `${drop} sh -c 'id -u; id -G; touch /data/log; stat -c %U /data /data/log; grep CapEff /proc/self/status'`;
    const lines = outputOf(`mkdir /data; chown db /data; exec ${server}`, {
      user: 'root',
      files,
    });
    expect(lines).toEqual(['70', '71 4', 'db', 'db', 'CapEff:\t0000000000000000']);
  });
});
