/** The choices of `tutti init`. The services are in a short form of the output of Compose. */
import { describe, expect, it } from 'vitest';
import { proposalFor, type Wishes } from '../../../src/cli/init/proposal.ts';
import { servicesOf } from '../../../src/cli/init/services.ts';
import { translate } from '../../../src/scenario/compose/translate.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

interface Keys {
  readonly ports?: readonly (number | object)[];
  readonly needs?: readonly string[];
  /** The text of a mounted configuration file. */
  readonly config?: string;
  readonly [key: string]: unknown;
}
type Services = Readonly<Record<string, Keys>>;

function proposal(services: Services, wishes: Wishes = {}, answers?: string[]) {
  const complete = Object.entries(services).map(([name, { ports, needs, config, ...keys }]) => [
    name,
    {
      image: `${name}-maker/${name}`,
      ...(ports && { ports: ports.map((port) => (typeof port === 'number' ? { target: port } : port)) }),
      ...(needs && { depends_on: Object.fromEntries(needs.map((other) => [other, { condition: 'service_started' }])) }),
      ...(config && {
        volumes: [{ type: 'bind', source: temporaryFolder({ 'sites/one.conf': config }), target: '/etc' }],
      }),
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
  return proposalFor(servicesOf(programs), wishes, terminal);
}

async function choice(...input: Parameters<typeof proposal>) {
  const { url, leftOut } = await proposal(...input);
  return [url, ...leftOut.map(({ service }) => `-${service.name}`)].join(' ');
}

const db = { image: 'postgres:17' };
const redis = { image: 'redis:7' };
const chat = { ports: [3000], needs: ['db'] };
const built = { build: { context: '/missing' } };
const check = (command: string) => ({ healthcheck: { test: ['CMD-SHELL', command] } });
const engine = { volumes: [{ type: 'bind', source: '/var/run/docker.sock', target: '/sock' }] };
const settings = { volumes: [{ type: 'volume', source: 'settings', target: '/etc' }] };
const shared = { image: 'maker/talk', environment: { MODE: 'production' } };

describe('without a question, init chooses', () => {
  it.each<[string, string, Services]>([
    ['a published image before its store', 'http://chat:3000', { chat, db: { ...db, ports: [5432] }, redis }],
    ['an application that names no store', 'http://talk:80', { talk: {}, redis }],
    [
      'an application that is named after its store',
      'http://talk:6060',
      { talk: { image: 'maker/talk-postgres', ports: [6060], needs: ['db'] }, db },
    ],
    ['an application that is named like a UI', 'http://chat-ui:3000', { 'chat-ui': chat, db }],
    ['a built application that is named like a tool', 'http://admin:3000', { admin: { ...chat, ...built }, db }],
    [
      'the web server, with its streaming server, workers and jobs',
      'http://web:3000',
      {
        web: { ...shared, ...chat },
        events: { image: 'maker/talk-events', ports: [4000], needs: ['db'] },
        queue: { ...shared, command: ['work'], needs: ['db'] },
        migrate: { needs: ['db'] },
        relay: { ports: [6001], environment: { REDIS_HOST: 'redis' } },
        db,
        redis,
      },
    ],
    [
      'no template',
      'http://rails:3000 -base',
      { base: shared, rails: { ...shared, ...chat, command: ['serve'] }, queue: { ...shared, command: ['work'] }, db },
    ],
    [
      'no tools, and nothing that only they need',
      'http://chat:3000 -backup -certbot -console -graphs -mail -pgadmin -scraper -updater',
      {
        chat,
        db,
        pgadmin: { ports: [80], needs: ['db'] },
        backup: { ...db, needs: ['db'] },
        certbot: {},
        console: { ports: [9002], needs: ['db'] },
        scraper: { ports: [9090], config: 'scrape_configs:\n- targets: [chat:3000]' },
        graphs: { ports: [3000], needs: ['scraper'] },
        mail: { ports: [8025] },
        updater: engine,
      },
    ],
    [
      'the services that only a variable or a file names',
      'http://chat:3000 -other',
      {
        chat: {
          ...chat,
          environment: { FILES: 'http://a:b@files/x', USER: 'other' },
          config: 'host: mail\n# host: other',
        },
        db,
        files: { ports: [9000] },
        mail: { ports: [8025] },
        other: { ports: [9001] },
      },
    ],
    ['a plain proxy', 'http://edge:80', { edge: { ports: [80], needs: ['chat'] }, chat: { needs: ['db'] }, db }],
    [
      'the port behind a proxy with TLS',
      'http://chat:8065 -edge',
      { edge: { ports: [443, 80], config: 'proxy_pass http://chat:8065;' }, chat: { needs: ['db'] }, db },
    ],
    [
      'no job that only configures a bypassed proxy',
      'http://chat:3000 -edge -edge-init -graphs -logs',
      {
        edge: { ...settings, image: 'docker.io/edge', ports: [80, 443], needs: ['edge-init'] },
        'edge-init': { ...settings, command: ['write', 'http://chat:3000', 'http://graphs:3000'] },
        graphs: { image: 'docker.io/graphs', ports: [3000], config: 'url: http://logs:3100' },
        logs: {},
        chat: { ...chat, image: 'docker.io/chat' },
        db,
      },
    ],
    [
      'a proxy with TLS before FastCGI',
      'http://edge:80',
      { edge: { ports: [443, 80], config: 'fastcgi_pass php:9000;' }, php: { needs: ['db'] }, db },
    ],
    [
      'the port in a label, if the proxy needs the engine',
      'http://chat:81 -edge',
      { edge: { ...engine, ports: [80] }, chat: { labels: { 'edge.server.port': '81' } } },
    ],
    [
      'the API behind a frontend',
      'http://api:8000 -frontend',
      { frontend: { ...built, ports: [80], needs: ['api'] }, api: { ...built, expose: ['8000'], needs: ['db'] }, db },
    ],
    [
      'a broker without its admin UI, but with its helpers',
      'kafka://kafka:9092 -ui',
      {
        kafka: { needs: ['zookeeper'] },
        zookeeper: { ports: [2181] },
        'init-topics': { image: 'kafka-maker/kafka', needs: ['kafka'] },
        ui: { image: 'other/kafka-ui', ports: [8080], needs: ['kafka'] },
      },
    ],
    [
      'a service that another of its maker uses',
      'http://web:3000',
      { web: { ...shared, ...chat }, peer: { ...shared, ports: [3001], needs: ['db', 'web'] }, db },
    ],
    ['the primary', 'redis://main:6379', { copy: { ...redis, command: ['--replicaof', 'main:6379'] }, main: redis }],
  ])('%s', async (_, expected, services) => {
    expect(await choice(services, {}, [])).toBe(expected);
  });

  it.each<[number, Keys]>([
    [80, { ports: [25, 443, 80] }],
    [8065, { ports: [8444, { target: 8444, protocol: 'udp' }, 8065] }],
    [7001, { ports: [7000, 7001], ...check('wget -q --spider localhost:7001/health || exit 1') }],
    [8080, { ports: [8080], ...check('curl http://127.0.0.1:9000/health') }],
    [7001, { ports: [3000, { target: 7001, app_protocol: 'http' }] }],
    [7001, { command: ['serve', '--bind', '0.0.0.0:7001'] }],
    [7001, { environment: { DB_PORT: '7000', PORT: '7001' } }],
  ])('the port %i of %j', async (port, keys) => {
    expect(await choice({ chat: keys })).toBe(`http://chat:${port}`);
  });
});

describe('in doubt', () => {
  const twins = { one: chat, two: chat, db };

  it('init asks until it gets an answer', async () => {
    expect(await choice(twins, {}, ['7', '2'])).toBe('http://two:3000');
    expect(await choice(twins, {}, [''])).toBe('http://one:3000');
    const viewer = { browse: { ports: [9000], needs: ['redis'] }, redis: { ...redis, ports: [6379] } };
    expect(await choice(viewer, {}, ['2'])).toBe('redis://redis:6379 -browse');
  });

  it.each<[string, Keys, string]>([
    ['docs', { ...chat, image: 'maker/write' }, 'a user of db, which bypasses docs'],
    ['chatdb', { ports: [9000], needs: ['db'] }, 'a user of db, which bypasses chatdb'],
    ['server', { ...chat, image: 'maker/helpdesk-admin' }, 'a user of server, to adapt'],
    ['test-talk', { ...built, needs: ['db'] }, 'a user of test-talk, to adapt'],
  ])('no client is complete beside %s, which may be the application', async (name, keys, about) => {
    const proposed = await proposal({ [name]: keys, db });
    expect([proposed.about, proposed.explanation.join()]).toEqual([about, expect.stringContaining('guess')]);
  });

  it('a service that may carry messages stays', async () => {
    const relay = { image: 'chat-maker/chat', needs: ['db', 'redis'] };
    const services = { chat, db, redis, 'outbox-exporter': relay, 'room-manager': { needs: ['db'] } };
    expect(await choice(services)).toBe('http://chat:3000');
  });

  it('without a terminal, init names the other choice', async () => {
    expect((await proposal(twins)).explanation.join()).toMatch(/guess.*--service two/);
    expect((await proposal(twins)).explanation).toContain('Users also reach two:3000.');
  });
});

describe('the options', () => {
  const services = { chat, db, edge: { ports: [80], needs: ['chat'] } };

  it.each<[Wishes, string]>([
    [{ service: 'chat' }, 'http://chat:3000 -edge'],
    [{ service: 'edge' }, 'http://edge:80'],
    [{ client: 'postgres' }, 'postgres://postgres@db:5432/postgres -chat -edge'],
    [{ service: 'chat', client: 'mqtt' }, 'mqtt://chat:1883 -edge'],
  ])('%j give %s', async (wishes, expected) => {
    expect(await choice(services, wishes, [])).toBe(expected);
  });

  it('call no client complete that bypasses the application', async () => {
    expect((await proposal(services, { service: 'db' })).about).toBe('a user of db, which bypasses chat');
    expect((await proposal({ db })).about).toBe('a user of db, complete');
  });

  it('allow a skeleton for a server alone, and reject an unknown service', async () => {
    expect((await proposal({ db }, { client: 'websocket' })).todo).toContain('adapt');
    await expect(proposal(services, { service: 'chta' })).rejects.toThrow('chat');
  });
});

it('the first scenario of an application has no disk errors and no POSIX power loss', async () => {
  expect((await proposal({ chat, db })).chaos).toEqual([
    'network',
    'disconnects',
    'deploys',
    'crashes',
    'power-loss',
    'clocks',
  ]);
});
