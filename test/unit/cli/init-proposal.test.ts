/** The choices of `tutti init`. The services are in a short form of the output of Compose. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { applicationIn, type Wishes } from '../../../src/cli/init/application.ts';
import { proposalFor } from '../../../src/cli/init/proposal.ts';
import { translate } from '../../../src/scenario/compose/translate.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

interface Keys {
  /** `PUBLISHED:TARGET`. */
  readonly ports?: readonly string[];
  readonly needs?: readonly string[];
  /** The build context. */
  readonly build?: string;
  readonly [key: string]: unknown;
}
type Services = Readonly<Record<string, Keys>>;
type Files = Record<string, string>;

const node = { 'package.json': '{ "scripts": { "start": "node server.mjs" } }', 'server.mjs': '' };
const withoutEntry = { 'package.json': '{}' };

async function proposal(services: Services, files: Files = {}, wishes: Wishes = {}, answers?: string[]) {
  const folder = temporaryFolder(files);
  const portOf = (pair: string) => ({ published: pair.split(':')[0], target: Number(pair.split(':')[1]) });
  const complete = Object.entries(services).map(([name, { ports, needs, build, ...keys }]) => [
    name,
    {
      ...(build ? { build: { context: join(folder, build) } } : { image: name }),
      ...(ports && { ports: ports.map(portOf) }),
      ...(needs && { depends_on: Object.fromEntries(needs.map((other) => [other, { condition: 'service_started' }])) }),
      ...keys,
    },
  ]);
  const { programs } = translate('compose.yaml', {
    project: { services: Object.fromEntries(complete) },
    placeOf: (path) => ({ path, isInProject: true, kind: 'folder' }),
    textOf: () => undefined,
    counts: new Map(),
    envFiles: [],
    unsetVariables: [],
  });
  const terminal = {
    log() {},
    ...(answers && { ask: async () => answers.shift() ?? expect.fail('a needless question') }),
  };
  return proposalFor(await applicationIn(folder, programs, wishes, terminal), programs, wishes.client);
}

const db = { image: 'postgres:17', ports: ['5433:5432'], environment: { POSTGRES_PASSWORD: 'hunter/2' } };
const redis = { image: 'redis:7' };
const chat = { build: '.', ports: ['80:8000'], needs: ['db'] };
const adminer = { ports: ['8080:8080'], needs: ['db'] };

describe('the application', () => {
  it.each<[string, string, Services, Files?, Wishes?]>([
    ['the entry file', 'http://app:3000', { db, adminer }, node],
    ['a WebSocket server', 'ws://app:3000', {}, node, { client: 'websocket' }],
    ['the only service that is built', 'http://chat:8000', { db, adminer, chat }, withoutEntry],
    ['the service of --app', 'http://adminer:8080', { db, adminer, chat }, node, { app: 'adminer' }],
    ['a server alone', 'redis://main:6379', { copy: { ...redis, command: ['--replicaof', 'main'] }, main: redis }],
    ['a broker, and not its job', 'kafka://kafka:9092', { kafka: {}, a: { image: 'kafka', needs: ['kafka'] } }],
    ['the server of --client', 'redis://redis:6379', { db, redis }, node, { client: 'redis' }],
  ])('is %s', async (_, url, services, files, wishes) => {
    expect((await proposal(services, files, wishes, [])).clientEnv.SERVER).toBe(url);
  });

  it.each<[string, Services, Files?, Wishes?]>([
    ['a database beside package.json', { db }, withoutEntry],
    ['a database that is built', { db: { build: '.' } }, { ...withoutEntry, Dockerfile: 'FROM mysql:8' }],
    ['an image from another folder', { db: { build: 'db' } }, { ...withoutEntry, 'db/Dockerfile': 'FROM base' }],
    ['a database above a package', { db }, { 'apps/api/package.json': '{}' }],
    ['a database for an HTTP client', { db }, {}, { client: 'sse' }],
    ['a tool with a published image', { db, adminer }],
    ['one of two built services', { db, chat, worker: { build: '.' } }],
  ])('is not %s', async (_, services, files, wishes) => {
    await expect(proposal(services, files, wishes)).rejects.toThrow('--app');
  });

  it('is not a database, even with --app', async () => {
    expect((await proposal({ db }, node, { app: 'db' })).summary).toContain('tests no application');
    await expect(proposal({ db }, node, { app: 'db', client: 'sse' })).rejects.toThrow('is a database');
    await expect(proposal({ mysql: {} }, node, { app: 'mysql' })).rejects.toThrow('is a database');
  });

  it('is asked for until the answer is valid or empty', async () => {
    expect((await proposal({ db, adminer }, {}, {}, ['admin', 'adminer'])).names).toEqual(['adminer']);
    await expect(proposal({ db, adminer }, {}, {}, [''])).rejects.toThrow('--app');
  });

  it('replaces its own container, and refers to the variables of that service', async () => {
    const app = { ...chat, environment: { KEY: 'hunter/2', EMPTY: '' } };
    const { program, leftOut } = await proposal({ db, app, proxy: { needs: ['app'] } }, node);
    expect([...leftOut.keys()]).toEqual(['app', 'proxy']);
    expect(program).toMatchObject({ name: 'server', after: ['db'] });
    expect(program?.env).toEqual({ KEY: `\${app.KEY}`, PORT: '8000' });
  });
});

describe('the settings of .env', () => {
  const password = `\${db.POSTGRES_PASSWORD}`;
  const kafka = { ports: ['9092:9092'], environment: { KAFKA_ADVERTISED_LISTENERS: 'A://localhost:9092,B://kafka:1' } };
  const withEnv = (text: string, services: Services) => proposal(services, { ...node, '.env': `PORT=80\n${text}` });

  it.each<[string, Record<string, string>, Services]>([
    [
      'URL="postgresql://me:hunter%2F2@localhost:5433/a?schema=c"',
      { URL: `postgresql://me:${password}@db:5432/a?schema=c` },
      { db },
    ],
    [`AT=5433\nURL=postgres://localhost:\${AT}`, { URL: 'postgres://db:5432' }, { db }],
    [`A=54\nB=\${A}33\nURL=postgres://localhost:\${B}`, { URL: 'postgres://db:5432' }, { db }],
    ['export DB_HOST="localhost" # here\r\nDB_PORT: 5433\r\n', { DB_HOST: 'db', DB_PORT: '5432' }, { db }],
    ['URL=redis://127.0.0.1', { URL: 'redis://redis:6379' }, { redis }],
    ['URL=mysql://root@localhost/chat', { URL: 'mysql://root@mariadb:3306/chat' }, { mariadb: {} }],
    ['DB_HOST=localhost\nDB_PORT=5433\nDB_PASSWORD=x', { DB_HOST: 'db', DB_PORT: '5432' }, { db }],
    ['REDIS_HOST=localhost', { REDIS_HOST: 'cache', REDIS_PORT: '6379' }, { cache: redis }],
    ['BROKERS=localhost:9092', { BROKERS: 'kafka:1' }, { kafka }],
    ['S3=http://localhost:9\nWEB=http://localhost:5173', { S3: 'http://minio:90' }, { minio: { ports: ['9:90'] } }],
    [
      'BUS=nats://hunter@localhost',
      { BUS: `nats://\${nats.auth}@nats:4222` },
      { nats: { command: ['--auth', 'hunter'] } },
    ],
    ['HOST=localhost', { HOST: '0.0.0.0' }, {}],
  ])('%j lead to the simulation', async (text, env, services) => {
    const { program, todos } = await withEnv(text, services);
    expect(program?.env).toEqual({ ...env, PORT: '80' });
    expect(program?.after).toEqual(Object.keys(services));
    expect(todos).toEqual([expect.stringContaining('adapt')]);
  });

  it.each([
    ['', `postgres://postgres:${password}@db:5432/postgres`],
    ['URL=postgres://me:other@localhost:5433', 'set URL'],
    ['URL=postgres://localhost:5433?password=other', 'set URL'],
    ['URL=postgres://localhost:5433?pwd=other', 'set URL'],
    ['URL=redis://token@localhost:5433', 'set URL'],
    ['URL=postgres://me:other@db.example.com', 'set URL'],
    ['SMTP_HOST=localhost', 'set SMTP_HOST'],
  ])('%j leave a todo, and no secret', async (text, todo) => {
    const { program, todos } = await withEnv(text, { db });
    expect(program?.env).toEqual({ PORT: '80' });
    expect(todos).toContainEqual(expect.stringContaining(todo));
    expect(todos).toContainEqual(expect.stringContaining('@db:5432'));
  });

  it('may follow a byte order mark', async () => {
    expect((await proposal({}, { ...node, '.env': '\ufeffPORT=80' })).program?.port).toBe(80);
  });

  it('come from the example in a fresh clone', async () => {
    const { program, todos } = await proposal({ redis }, { ...node, '.env.example': 'URL=redis://localhost:6379' });
    expect(program?.env.URL).toBe('redis://redis:6379');
    expect(todos).toContainEqual(expect.stringMatching(/^copy .*\.env\.example/));
  });
});

describe('the dependencies', () => {
  const npm = (...names: string[]) => ({
    'server.js': '',
    'package.json': JSON.stringify({ dependencies: Object.fromEntries(names.map((name) => [name, '1'])) }),
  });
  const goModule = 'require (\n\tgithub.com/jackc/pgx/v5 v5.1.0\n\tgithub.com/gomodule/redigo v1.0.0 // indirect\n)';
  const pyproject = '[project]\ndependencies = [\n  "celery[redis]>=5", # "pymongo"\n  "psycopg2_binary",\n]';

  it.each<[string[], Files, Services?]>([
    [['postgres', 'redis'], npm('ioredis', 'pg', 'pg-format')],
    [['mysql'], { ...npm('pg', 'mysql2'), '.env': 'DB=mysql://localhost/chat' }],
    [['cache', 'postgres'], npm('ioredis', 'pg'), { cache: redis }],
    [['mongodb'], { 'app.py': '', 'requirements.txt': '# redis\n-r base.txt', 'base.txt': 'PyMongo==4' }],
    [['postgres', 'redis'], { 'main.py': '', 'pyproject.toml': pyproject }],
    [['postgres'], { 'cmd/chat/main.go': 'func main() {}', 'go.mod': goModule }],
  ])('name %j', async (names, files, services = {}) => {
    expect((await proposal(services, files)).program?.after).toEqual(names);
  });

  it.each([
    '\ufeff[project]\r\ndependencies = ["redis"]\r\n',
    'project.dependencies = ["redis"]',
    '[ project ]\n  "dependencies" = ["redis"]',
    '[project]\ndescription = """\n[docs]\ndependencies = ["pymongo"]\n"""\ndependencies = ["a @ https://a.example/a.zip #a", "redis"]',
    '[tool.poetry.dependencies.redis]\nversion = "5"',
    '[tool.poetry.dependencies]\npython = "^3.15"\n"celery" = { version = "5", extras = ["redis"] }',
  ])('are read from the TOML %j', async (text) => {
    expect((await proposal({}, { 'main.py': '', 'pyproject.toml': text })).program?.after).toEqual(['redis']);
  });

  it('are not guessed from a file that is not TOML', async () => {
    const files = { 'main.py': '', 'pyproject.toml': '[project]\ndependencies = [redis]' };
    await expect(proposal({}, files)).rejects.toThrow(/pyproject\.toml:2:\d+: .*\n {2}correct the file/);
  });

  it('get the variables of .env, and keep the driver of SQLAlchemy', async () => {
    const { program } = await proposal(
      {},
      {
        'app/main.py': 'api = FastAPI()',
        'requirements.txt': 'asyncpg',
        '.env': 'DB=postgresql+asyncpg://me:hunter@localhost/chat',
      },
    );
    expect(program?.env).toEqual({ DB: 'postgresql+asyncpg://postgres@postgres:5432/postgres', PORT: '3000' });
    expect(program?.linux?.exec(80)).toBe('.venv/bin/python -m uvicorn app.main:api --host 0.0.0.0 --port 80');
  });
});

it('the first scenario of an application has no disk errors and no POSIX power loss', async () => {
  const { chaos } = await proposal({ chat, db });
  expect(chaos).toEqual([
    'network',
    'disconnects',
    'tabs',
    'handler-errors',
    'deploys',
    'crashes',
    'power-loss',
    'clocks',
  ]);
});

it('gives a page the addresses that a real browser uses', async () => {
  const push = { ports: ['6001:80', '7000-7010:81'] };
  expect((await proposal({ chat, push, db }, {}, { client: 'page' })).clientEnv).toEqual({
    SERVER: 'http://localhost:80',
    HOST_RULES: 'MAP localhost:80 chat:8000, MAP localhost:6001 push:80',
  });
  expect((await proposal({}, node, { client: 'page' })).clientEnv).toEqual({
    SERVER: 'http://localhost:3000',
    HOST_RULES: 'MAP localhost:3000 app:3000',
  });
});
