import { describe, expect, it } from 'vitest';
import { formatError, parseScenario } from '../../../src/scenario/index.ts';
import { names } from './known-names.ts';

const head = `summary: People talk.
programs:
  server: { run: ./server.js }
  shop: { run: ./shop.js, count: 2 }
  person: { run: ./person.js, role: client, count: 3 }
`;

function scenarioOf(text: string) {
  const result = parseScenario(text, 'x.yaml', names);
  if ('errors' in result) throw new Error(result.errors.map(formatError).join('\n'));
  return result;
}

/** Errors without their remedies. */
function errorsOf(text: string): readonly string[] {
  const result = parseScenario(text, 'x.yaml', names);
  return 'errors' in result ? result.errors.map((error) => formatError(error).split('\n')[0] ?? '') : [];
}

describe('a scenario of programs', () => {
  it('needs no protocol, and has a node for each instance', () => {
    const { scenario } = scenarioOf(head);
    expect(scenario.protocol).toBe('programs');
    expect(scenario.topology.clients).toBe(3);
    expect(scenario.programs?.map(({ name, nodes }) => [name, ...nodes])).toEqual([
      ['person', 'person1', 'person2', 'person3'],
      ['server', 'server'],
      ['shop', 'shop1', 'shop2'],
    ]);
  });

  it('has fewer clients than client programs if it says so', () => {
    expect(scenarioOf(`${head}topology: { clients: 1 }\n`).scenario.topology.clients).toBe(1);
  });

  it.each([
    ['server', { kind: 'named', names: ['server'] }],
    ['servers', { kind: 'all', role: 'server' }],
    ['shop', { kind: 'instance', program: 'shop', names: ['shop1', 'shop2'] }],
    ['shop2', { kind: 'named', names: ['shop2'] }],
    ['client', { kind: 'one', role: 'client' }],
    ['person', { kind: 'instance', program: 'person', names: ['person1', 'person2', 'person3'] }],
  ])('means by %s in a fault', (word, target) => {
    const [fault] = scenarioOf(`${head}faults: [{ at: 1s, crash: ${word} }]\n`).scenario.faults;
    expect(fault).toMatchObject({ target });
  });

  it('numbers the clients in alphabetical order of their programs, and takes programs as senders', () => {
    const text = `${head}  admin: { run: ./admin.js, role: client }\nworkload: { senders: [person, admin1] }\n`;
    expect(scenarioOf(text).scenario.workload.senders).toEqual([2, 3, 4, 1]);
    expect(scenarioOf(`${text}topology: { clients: 3 }\n`).scenario.workload.senders).toEqual([2, 3, 1]);
  });

  it('numbers the instances of all programs before their further users', () => {
    const text = `${head}  admin: { run: ./a.js, role: client, users: 2, devices: 3 }\nworkload: { senders: [admin] }\n`;
    const { workload, topology, programs } = scenarioOf(text).scenario;
    expect([workload.senders, topology.clients]).toEqual([[1, 2, 3, 7, 8, 9], 9]);
    expect(programs?.[0]).toMatchObject({
      nodes: ['admin1', 'admin2', 'admin3'],
      finalReaders: ['admin7', 'admin8', 'admin9', 'admin10'],
    });
  });

  it('takes the names of clients as members and in operations', () => {
    const keys = 'topology: { rooms: { a: { members: [person2, c1] } } }\noperations: [{ at: 1s, connect: person3 }]';
    const { topology, operations } = scenarioOf(`${head}  client: { run: ./a.js, role: client }\n${keys}\n`).scenario;
    expect([topology.rooms[0]?.members, operations[0]?.node]).toEqual([[3, 1], 'person3']);
  });

  it('has all instances of a program in its region', () => {
    const { network } = scenarioOf(
      `${head}network: { regions: { eu: { nodes: [server, shop, person1] } } }\n`,
    ).scenario;
    const names = network.regions[0]?.members.flatMap((member) => (member.kind === 'named' ? member.names : []));
    expect(names).toEqual(['server', 'shop1', 'shop2', 'person1']);
  });
});

describe('of programs it is an error', () => {
  it.each([
    ['protocol: chat-server', '6:1: `protocol` has no effect on programs'],
    ['faults: [{ at: 1s, crash: sever }]', '6:27: there is no program "sever"; did you mean "server"?'],
    ['faults: [{ at: 1s, crash: [shop1, shop3] }]', '6:27: there is no program "shop3"; did you mean "shop"?'],
    ['workload: { senders: [persn] }', '6:23: there is no client persn; did you mean "person1"?'],
    ['workload: { senders: [person1, shop] }', '6:32: there is no client shop'],
    ['faults: [{ at: 1s, crash: leader }]', '6:27: programs have no leader'],
    ['faults: [{ at: 1s, crash: { leader: { shard: 1 } } }]', '6:27: programs have no leader of a shard'],
    ['faults: [{ at: 1s, pause: gateways }]', '6:27: programs have no gateways'],
    ['faults: [{ at: 1s, partition: { isolate: replica } }]', '6:42: programs have no replica'],
    ['faults: [{ after: { synced: leader }, crash: it }]', '6:29: programs have no leader'],
    ['faults: [{ at: 1s, crash: { gateway-of: client } }]', '6:27: programs have no gateways'],
    [
      'faults: [{ at: 1s, rot: server }]',
      '6:25: programs have no `model.damaged` that allows corruption, so nothing would rot',
    ],
    ['network: { regions: { eu: { nodes: [shp] } } }', '6:37: there is no program "shp"; did you mean "shop"?'],
    ['topology: { clients: 4 }', '6:22: expected at most 3 clients, found 4'],
    ['topology: { shards: 2 }', '6:13: `shards` has no effect on programs'],
    ['heal: { mode: quorum }', '6:9: `mode` has no effect on programs'],
    ['topology: { retention: 5 }', '6:13: `retention` has no effect on programs'],
    ['deadlines: { response: 1s }', '6:14: `response` has no effect on programs'],
    ['settings: { page: 1 }', '6:1: `settings` has no effect on programs'],
    ['network: { loss: { gateway-replica: 1% } }', '6:20: `gateway-replica` has no effect on programs'],
    ['mutant: forgets', '6:1: `mutant` has no effect on programs'],
  ])('%s', (line, error) => {
    expect(errorsOf(`${head}${line}\n`)).toEqual([`x.yaml:${error}`]);
  });

  it.each([
    ['{}', '2:11: expected at least one program, found none'],
    ['{ server: { run: ./a.js } }', '2:11: broadcasts: 100, but there are no clients'],
    [
      '{ Server: { run: ./a.js, role: client } }',
      '2:13: expected a host name of the form [a-z][a-z0-9-]*, found "Server"',
    ],
    [
      '{ c2: { run: ./a.js }, client: { run: ./a.js, role: client } }',
      '2:34: "c2" is the name of an instance of another program',
    ],
    [
      '{ a: { run: ./a.js, count: 2 }, a2: { run: ./a.js }, b: { run: ./b.js, role: client } }',
      '2:43: "a2" is the name of an instance of another program',
    ],
    ['{ a: { run: ./a.js, users: 5 } }', '2:13: only a client has users; add role: client'],
    ['{ a: { run: ./a.js, role: client, devices: 2 } }', '2:13: devices needs users; add users: 2, or more'],
    ['{ a: { run: ./a.js, role: user } }', '2:37: expected server or client, found "user"'],
    ['{ a: { run: ./a.js, file: x, role: client } }', '2:31: unknown key "file"; did you mean "files"?'],
  ])('programs: %s', (programs, error) => {
    expect(errorsOf(`summary: x\nprograms: ${programs}\n`)[0]).toBe(`x.yaml:${error}`);
  });

  it('to name the protocol of programs without programs', () => {
    expect(errorsOf('summary: x\nprotocol: programs\n')).toEqual(['x.yaml:2:11: unknown protocol "programs"']);
  });
});

describe('after', () => {
  const errorsWith = (keys: string) => errorsOf(`${head}  late: { run: ./late.js, ${keys} }\n`).join();

  it('lets only a client wait for a client, and not for its end', () => {
    expect(
      scenarioOf(`${head}  late: { run: ./late.js, role: client, after: [person] }\n`).scenario.programs,
    ).toBeDefined();
    expect(errorsWith('after: [person]')).toContain('there is no server "person"');
    expect(errorsWith('role: client, after: { person: completed }')).toContain('the client person never completes');
  });
});

it.each(['failures: crash-stop', 'faulty: minority', 'faulty: 2'])('the final crash contradicts %s', (model) => {
  expect(errorsOf(`${head}model: { ${model} }\nfinal-reads: { crash: true }\n`)).toEqual([
    `x.yaml:7:23: the final crash is outside the model, which has \`${model}\``,
  ]);
});

describe('model.lost', () => {
  const lostOf = (value: string) => scenarioOf(`${head}model:\n    lost: ${value}\n`).scenario.model.lost;

  it('takes one limit or a list, and expands programs to their instances', () => {
    expect(scenarioOf(head).scenario.model.lost).toBe(0);
    expect(lostOf('{ of: [shop, shop1] }')).toEqual([{ count: 1, nodes: ['shop1', 'shop2'] }]);
    expect(lostOf('[{ of: [server, shop2] }, { count: 2, of: [server, shop] }]')).toEqual([
      { count: 1, nodes: ['server', 'shop2'] },
      { count: 2, nodes: ['server', 'shop1', 'shop2'] },
    ]);
  });

  it.each([
    ['{ of: [shop, sevrer] }', '8:24: there is no server "sevrer"; did you mean "server"?'],
    ['[{ of: [shop] }, { of: [shop, person1] }]', '8:41: person1 is a client, and only servers may be lost'],
    ['{ of: [shop, db] }', '8:24: db is reliable, so it is never lost'],
    ['{ count: 2, of: [shop] }', '8:20: no server is left after losing 2 of 2'],
    ['{ of: [server] }', '8:11: no server is left after losing 1 of 1'],
    ['1', '8:11: for programs, `lost` must name the servers that can replace each other'],
  ])('rejects %s', (value, error) => {
    expect(errorsOf(`${head}  db: { run: ./db.js, reliable: true }\nmodel:\n    lost: ${value}\n`)).toEqual([
      `x.yaml:${error}`,
    ]);
  });

  it('takes no names for a protocol', () => {
    expect(errorsOf('protocol: raft-chat\nmodel: { lost: { of: [s1r1, s1r2] } }')).toContain(
      'x.yaml:2:16: for a protocol, `lost` counts the replicas of each shard',
    );
  });
});
