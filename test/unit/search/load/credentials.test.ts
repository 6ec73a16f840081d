import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadScenario } from '../../../../src/api/index.ts';
import { translate } from '../../../../src/scenario/compose/translate.ts';
import { runSourceOf } from '../../../../src/search/failures/failure.ts';
import { recordedPartsOf } from '../../../../src/search/failures/migration.ts';
import { credentialFinder, withMaskedErrors } from '../../../../src/search/load/credentials.ts';
import { maskedSettingsOf, partHashesOf } from '../../../../src/search/load/system-parts.ts';
import { tuttiIn } from '../../../support/scenario-folder.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

it('finds the credentials of a compose project, and no other settings', () => {
  const environment = {
    PGPASSWORD: 'of-variable',
    URL: 'amqp://app:of%2Furl@broker',
    CONNECTION: 'Host=db;Password=of-string',
    TOKEN_TTL: '86400000',
    ROUTING_KEY: 'chat.messages',
    TLS_KEY: '/etc/key.pem',
    SERVICES: '{"db":{"host":"db.internal"}}',
    REGION: 'eu-central-1',
  };
  const services = translate('compose.yaml', {
    project: {
      services: { db: { image: 'db', environment, command: ['db', '--requirepass', 'of-option'] } },
      secrets: { one: { file: 'one.txt' }, two: { environment: 'TWO' } },
      'x-variables': { TWO: 'of-shell' },
    },
    placeOf: (path) => ({ path, isInProject: true, kind: 'file' }),
    textOf: () => 'of-file',
    counts: new Map(),
    envFiles: ['variables'],
    unsetVariables: [],
  });
  const found = credentialFinder({ services }, temporaryFolder({ variables: 'export TOKEN="of-env"\n' }))!([]);
  expect(found.toSorted().join(' ')).toBe('of%2Furl of-env of-file of-option of-shell of-string of-variable of/url');
});

it('masks an error that quotes .env', () => {
  const errors = [{ file: 'tutti.yaml', line: 1, column: 1, message: 'invalid port: hunter22' }];
  const masked = withMaskedErrors({ errors }, {}, temporaryFolder({ '.env': 'PASS=hunter22\n' }));
  expect(masked.errors[0]!.message).toBe('invalid port: ********');
});

it.each([
  'MYSQL_DSN=app:«my-horse»@tcp(db:3306)/chat',
  'NEO4J_AUTH=neo4j/«my-horse»',
  'clientSecretValue=«my-horse»',
  'CACHE_KEY_SECRET=«my-horse»',
  'DB_PASSWORD=«my#horse»',
  'DB_PASSWORD: «my#horse»',
  'DB_PASSWORD=«my;old#horse» # a comment',
  'KEY=«my-horse»',
  'SESSION_KEYS=my-mule, «my-horse»',
  'API_TOKENS=ann:my-mule bob:«my-horse»',
  'SESSION_KEYS=["my-mule","«my,horse»"]',
  'TOKENS={"ann":"«my-horse»"}',
  'SERVICES={"db":[{"password":"«my-horse»"}]}',
  "SERVICES={db: {password: '«my-horse»'}}",
])('finds the marked part of %s', (marked) => {
  const folder = temporaryFolder({ '.env': marked.replace(/[«»]/g, '') });
  expect(credentialFinder({}, folder)!([])).toContain(marked.split(/[«»]/)[1]);
});

const scenario = `programs: { auth: { run: ./notification-server.mjs, env: { UPSTREAM: twelve-chars } } }
topology: { rooms: [announcements] }
workload: { broadcasts: 0 }
`;

function projectWith(files: Record<string, string>, ignored?: string) {
  const own = { 'tutti.yaml': scenario, 'notification-server.mjs': '', '.gitignore': ignored ?? '' };
  const folder = temporaryFolder({ ...own, ...files });
  if (ignored !== undefined) execFileSync('git', ['init', '-q'], { cwd: folder });
  return { folder, load: (...set: string[]) => loadScenario(join(folder, 'tutti.yaml'), { set }).prepared };
}

it('finds each long value of the .env files that git ignores', () => {
  const { folder } = projectWith(
    {
      '.env': '\ufeffA=twelve-chars\r\nB=elevenchars\r\nexport C="two words, quoted" # a comment\r\n',
      '.env.local': `D=before#the-hash\nE=\${HOST}/hooks/after-it\nF=/var/lib/somewhere`,
      '.env.example': 'G=of-a-public-example',
      'app/config/read.env': 'H=of-a-file-that-was-read',
      'app/config/unread.env': 'I=of-an-unread-file',
    },
    '*.env\n.env.local\n',
  );
  const found = credentialFinder({}, join(folder, 'app'))!([join(folder, 'app/config/read.env')]);
  const long = ['twelve-chars', 'two words, quoted', 'before#the-hash', '/hooks/after-it', '/var/lib/somewhere'];
  expect(found).toEqual(expect.arrayContaining([...long, 'of-a-file-that-was-read']));
  expect(found.join()).not.toMatch(/eleven|example|unread/);
});

it('finds the values in the .env files of included compose projects', () => {
  const folder = temporaryFolder({
    'compose.yaml': 'include: [db/compose.yaml, { path: [queue/compose.yaml], env_file: queue/variables }]',
    'db/compose.yaml': 'include: [../compose.yaml]',
    'db/.env': 'A=beside-the-file',
    'queue/compose.yaml': '',
    'queue/variables': 'B=named-by-include',
  });
  const services = translate('compose.yaml', {
    project: { services: { db: { image: 'db' } } },
    placeOf: (path) => ({ path, isInProject: true, kind: 'file' }),
    textOf: () => '',
    counts: new Map(),
    envFiles: [],
    unsetVariables: [],
    composeFiles: [join(folder, 'compose.yaml')],
  });
  expect(credentialFinder({ services }, folder)!([])).toEqual(['beside-the-file', 'named-by-include']);
});

it.each([
  ['A="my \\"old\\" horse"', 'my "old" horse'],
  ['A=my\\$old\\$horse', 'my$old$horse'],
  ['PASSWORD=my$$horse', 'my$horse'],
])('finds %s as Compose reads it', (text, value) => {
  expect(credentialFinder({}, temporaryFolder({ '.env': text }))!([])).toContain(value);
});

it('finds the values of a large .env file that a program has read', () => {
  const folder = temporaryFolder({ 'config/app.env': `${'#\n'.repeat(600_000)}A=twelve-chars` });
  expect(credentialFinder({}, folder)!([join(folder, 'config/app.env')])).toEqual(['twelve-chars']);
});

it("masks the values of .env in the reports of a user's protocol", async () => {
  const folder = temporaryFolder({
    '.env': 'WEBHOOK=dummy-hook-value',
    'tutti.yaml': 'protocol: ./peer.mjs\nworkload: { broadcasts: 1 }',
    'peer.mjs': `import { defineProtocol } from 'tutti/contract';
      const hook = 'dummy-' + 'hook-value';
      export default defineProtocol({
        name: 'peer',
        model: { links: 'reliable', failures: 'none' },
        guarantees: { order: 'none', persisted: false },
        peer: (host) => ({
          broadcast: (message) => host.send(host.others[0], { kind: 'data', message, hook }),
          receive(_, packet) { throw new Error('refused by ' + packet.hook); },
        }),
      });`,
  });
  const { out } = await tuttiIn(folder, ['run', '-r', 'json,html,junit'], { WEBHOOK: 'dummy-hook-value' });
  expect(out).toContain('refused by ****************');
  const files = readdirSync(join(folder, 'failures')).map((name) =>
    readFileSync(join(folder, 'failures', name), 'utf8'),
  );
  expect(out + files.join()).not.toContain('dummy-hook-value');
});

it('claims no edit for a hash of format 9, whose reader of .env missed a credential', () => {
  const recorded = partHashesOf(projectWith({}).load());
  const prepared = projectWith({ '.env': 'PASSWORD: twelve-chars' }).load();
  expect(partHashesOf(prepared)).not.toEqual(recorded);
  const source = { ...runSourceOf(prepared), format: 9, parts: recorded };
  expect(recordedPartsOf(source, prepared)).toEqual(partHashesOf(prepared));
});

it('counts a .env file as ignored if there is no repository', () => {
  expect(credentialFinder({}, projectWith({ '.env': 'A=twelve-chars' }).folder)!([])).toEqual(['twelve-chars']);
});

it("keeps the scenario's names and tutti's words readable", () => {
  const env = 'A=announcements\nB=notification-server\nC=acknowledged\nD=not-delivered\nE=correct-horse';
  const { code } = projectWith({ '.env': env }, '.env').load();
  expect(code.findCredentials!([], ['announcements', 'sent-in-a-login'])).toEqual(['correct-horse', 'sent-in-a-login']);
});

it('hashes a program alike, whether or not git ignores .env', () => {
  const hashes = ['.env', ''].map((ignored) => partHashesOf(projectWith({ '.env': 'A=twelve-chars' }, ignored).load()));
  expect(hashes[0]).toEqual(hashes[1]);
});

it.each([
  'programs.auth.env.API_KEY=«abc»',
  'programs.auth.env.PASSWORD=«my horse, my mule»',
  'programs.auth.env.OTHER=«twelve-chars»',
  'programs.auth.env={ DB: "redis://:«abc»@db", MODE: fast }',
  'programs.auth.env.MODE=fast-mode',
  'programs.auth.run=./notification-server.mjs',
  'topology.rooms=[announcements]',
])('masks the marked part of --set %s', (marked) => {
  const { load } = projectWith({ '.env': 'A=twelve-chars\nB=announcements' }, '.env');
  const expected = marked.replace(/«(.*)»/, (_, part) => '*'.repeat(part.length));
  expect(maskedSettingsOf(load(marked.replace(/[«»]/g, '')))).toEqual([expected]);
  if (expected !== marked) expect(() => load(expected)).toThrow('write the real value in place of the stars');
});

it('masks --set in the error of an invalid scenario', () => {
  expect(() => projectWith({}).load('programs.auth.env.A:my-horse')).toThrow('env.A: expected PATH=VALUE');
  expect(() => projectWith({}).load('programs.auth.env.API_KEY=my-horse', 'network.loss=my-horse')).toThrow(/\*{8}/);
});
