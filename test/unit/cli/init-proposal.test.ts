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

/** The URL, then each service that is left out (-) or asked about (?). */
async function choice(...input: Parameters<typeof proposal>) {
  const { url, leftOut, doubtful } = await proposal(...input);
  return [url, ...leftOut.map(({ name }) => `-${name}`), ...doubtful.map(({ name }) => `?${name}`)].join(' ');
}

const db = { image: 'postgres:17' };
const redis = { image: 'redis:7' };
const chat = { ports: [3000], needs: ['db'] };
const closed = { needs: ['db'] };
const check = (command: string) => ({ healthcheck: { test: ['CMD-SHELL', command] } });
const engine = { volumes: [{ type: 'bind', source: '/var/run/docker.sock', target: '/sock' }] };
const settings = { volumes: [{ type: 'volume', source: 'settings', target: '/etc' }] };
const shared = { image: 'maker/talk' };
const routed = (rule: string, port: string) => ({
  labels: { 'traefik.http.routers.a.rule': rule, 'traefik.http.services.a.loadbalancer.server.port': port },
});
const tlsProxy = { ports: [443, 80], config: 'proxy_pass http://chat:8065;' };

describe('without a question, init chooses', () => {
  it.each<[string, string, Services]>([
    [
      'the published service, with its workers',
      'http://web:3000',
      { queue: { ...shared, needs: ['redis'] }, web: { ...shared, ...chat }, db, redis },
    ],
    ['the service that no other uses', 'http://chat:80', { chat: closed, db }],
    ['an application that is named like a tool', 'http://db-admin:3000', { 'db-admin': chat, db }],
    ['an application that is named like a server', 'http://redis:3000', { redis: { ...chat, ...shared }, db }],
    [
      'the services that only a variable or a file names',
      'http://chat:3000',
      {
        chat: { ...chat, environment: { FILES: 'http://a:b@files/x' }, config: 'host: mail' },
        db,
        files: {},
        mail: {},
      },
    ],
    [
      'a plain proxy',
      'http://edge:80',
      {
        edge: { ports: [80], config: 'proxy_pass http://chat:1234;\nproxy_pass http://push;' },
        chat: closed,
        db,
        push: {},
      },
    ],
    ['the port behind a proxy with TLS', 'http://chat:8065 -edge', { edge: tlsProxy, chat: closed, db }],
    [
      'a proxy with TLS before FastCGI',
      'http://edge:80',
      { edge: { ports: [443, 80], config: 'fastcgi_pass php:9000;' }, php: closed, db },
    ],
    [
      'the service and port in a label',
      'http://gateway:81 -edge',
      {
        addons: { ...shared, needs: ['db', 'files'] },
        edge: { ...engine, ports: [80] },
        gateway: { ...shared, ...closed, ...routed('PathPrefix(`/`)', '81') },
        db,
        files: {},
      },
    ],
    [
      'a broker, and not the job in its image',
      'kafka://kafka:9092',
      { kafka: { needs: ['zookeeper'] }, zookeeper: {}, a: { image: 'kafka-maker/kafka', needs: ['kafka'] } },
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

describe('init follows the route of / in', () => {
  it.each([
    ['nginx', 'location /a { proxy_pass http://a:1000; }\nlocation / {\n if ($x) {\n }\n proxy_pass http://b:2000;\n}'],
    [
      'the upstreams and variables of nginx',
      'upstream x {\n server b:2000;\n}\nlocation ~ ^/a {\n set $y a:1000;\n proxy_pass http://$y;\n}\nproxy_pass http://x;',
    ],
    [
      'Caddy',
      'example.org {\n handle /a* {\n  reverse_proxy a:1000\n }\n reverse_proxy @b a:1000\n reverse_proxy {$TO}\n}',
    ],
    [
      'HAProxy',
      'frontend f\n use_backend x if y\n default_backend z\nbackend x\n server s a:1000\nbackend z\n server s b:2000',
    ],
    ['the file of Traefik', 'x:\n loadBalancer:\n  servers:\n  - url: http://b:2000\ny:\n address: a:1000'],
  ])('%s', async (_, config) => {
    const edge = { ports: [443], config, environment: { TO: 'b:2000' } };
    expect(await choice({ a: closed, b: closed, db, edge })).toMatch(/^http:\/\/b:2000 /);
  });

  it('labels', async () => {
    const a = { ...closed, ...routed('Host(`h`) && PathPrefix(`/a`)', '1000') };
    expect(await choice({ a, b: { ...closed, ...routed('Host(`h`)', '2000') }, db })).toBe('http://b:2000 ?a');
  });
});

describe('in doubt', () => {
  const twins = { one: chat, two: chat, db };

  it('init asks until it gets an answer', async () => {
    expect(await choice(twins, {}, ['7', '2'])).toBe('http://two:3000 ?one');
    expect(await choice(twins, {}, [''])).toBe('http://one:3000 ?two');
    const viewer = { browse: { ports: [9000], needs: ['redis'] }, redis: { ...redis, ports: [6379] } };
    expect(await choice(viewer, {}, ['2'])).toBe('redis://redis:6379 ?browse');
  });

  it('without a terminal, init names the other choice', async () => {
    const { question, explanation } = await proposal(twins);
    expect(question).toContain('to one, or to two?');
    expect(explanation).toContain('Users also reach two:3000.');
  });

  it('init prefers the service that has the back ends', async () => {
    const services = { a: { ports: [80], needs: ['b'] }, b: chat, db: { ...db, ports: [5432] } };
    expect(await choice(services)).toBe('http://b:3000 ?a');
  });

  it('init prefers a public port to one on loopback', async () => {
    const local = { ...closed, ports: [{ target: 8080, host_ip: '127.0.0.1' }] };
    expect(await choice({ a: local, b: local, c: { ports: [80], needs: ['b'] }, db })).toBe('http://c:80 ?a');
  });

  it('init prefers a service to its add-on', async () => {
    expect(await choice({ a: { ...chat, needs: ['b', 'db'] }, b: chat, db })).toBe('http://b:3000 ?a');
  });

  it('init names the other ports', async () => {
    const { todo } = await proposal({ chat: { ports: [7000, 7001], ...check('curl localhost:7001') } });
    expect(todo).toContain('may also be 7000');
  });

  it('a service stays, whatever its name', async () => {
    const environment = { USER: 'backup' };
    const services = { api: { ...chat, environment }, backup: closed, db, 'badminton-scores': chat, updater: engine };
    expect(await choice(services)).toBe('http://api:3000 ?backup ?badminton-scores ?updater');
  });

  it.each<[string, Keys, Keys]>([
    ['the application uses it', {}, { environment: { SELF: 'https://edge' } }],
    ['it writes files for the application', settings, settings],
    ['it has a back end of its own', closed, {}],
  ])('a bypassed proxy stays if %s', async (_, ofProxy, ofChat) => {
    const edge = { ports: [443], command: ['reverse-proxy', '--to', 'chat:8065'], ...ofProxy };
    expect(await choice({ chat: { ...closed, ...ofChat }, db, edge })).toBe('http://chat:8065 ?edge');
  });
});

describe('the options', () => {
  const services = { chat, db, edge: { ports: [80], config: 'proxy_pass http://chat:3000;' } };

  it.each<[Wishes, string]>([
    [{ service: 'chat' }, 'http://chat:3000 -edge'],
    [{ service: 'edge' }, 'http://edge:80'],
    [{ client: 'postgres' }, 'postgres://postgres@db:5432/postgres ?chat ?edge'],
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
    'tabs',
    'deploys',
    'crashes',
    'power-loss',
    'clocks',
  ]);
});

it('gives a page the addresses that a real browser uses', async () => {
  const published = (port: string, target: number) => ({ published: port, target });
  const services = {
    chat: { ports: [published('8080', 3000)], needs: ['db'] },
    push: { ports: [published('6001', 80), published('7000-7010', 81), { ...published('53', 53), protocol: 'udp' }] },
    db: { ...db, ports: [published('5432', 5432)] },
  };
  expect(await proposal(services, { client: 'page' })).toMatchObject({
    url: 'http://localhost:8080',
    hostRules: 'MAP localhost:8080 chat:3000, MAP localhost:6001 push:80',
  });
  expect(await choice({ chat, db }, { client: 'page' })).toBe('http://chat:3000');
});
