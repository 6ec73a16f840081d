/** The manual's steps for a service on an older Node, to which `init` refers. They install that Node from npm. */
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { needsOf } from '../../../src/cli/init/workflow-needs.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const manual = readFileSync('scenarios/manual/service.md', 'utf8');
const [, installation = '', node = ''] = /### An older Node.*?```bash\n(.*?)\n```.*?`exec: (\S+)/s.exec(manual) ?? [];
const example = (name: string) => readFileSync(`scenarios/examples/node/http-chat/${name}`, 'utf8');

describeLinux('a service and its client', ['npm'], () => {
  it.each([
    ['the Node of the manual', '22'],
    ['the oldest Node of tutti/user', '20.16.0'],
  ])('pass on %s', (_, version) => {
    const scenario = {
      programs: {
        server: { exec: `${node} server.mjs` },
        client: { exec: `${node} client.mjs`, role: 'client', count: 2, after: ['server'] },
      },
      topology: { rooms: ['general'] },
      workload: { broadcasts: 5 },
      guarantees: { history: 'none' },
    };
    const folder = temporaryFolder({
      'package.json': '{}',
      'server.mjs': `${example('server.mjs')}\nif (!process.version.startsWith('v${version}')) process.exit(1);`,
      'client.mjs': example('client.mjs'),
      'tutti.yaml': JSON.stringify(scenario),
    });
    execSync(installation.replace('@22', `@${version}`), { cwd: folder, stdio: 'pipe' });
    const file = join(folder, 'tutti.yaml');
    expect(simulate(file)).toMatchObject({ verdict: 'passed', deliveries: 10 });
    expect(needsOf(folder, [file]).build).toContain('(cd tutti/node && npm ci)');
  });
});
