import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { promptUs } from '../../../../src/explain/trace/transfer-text.ts';
import { blockOf } from '../../../../src/report/block.ts';
import { layOutArrows } from '../../../../src/report/pictures/arrows.ts';
import { payloadTextOf } from '../../../../src/report/pictures/payloads.ts';
import { recordDiagram } from '../../../../src/report/pictures/record.ts';
import { forgetfulServer, inlineScenario } from '../../../support/inline-scenario.ts';
import { statedOptions } from '../../../support/run-options.ts';

const scenario = `
summary: One fault of each shape.
protocol: chat-server
topology: { clients: 3, rooms: 1 }
network: { duplicate: 10% }
workload: { broadcasts: 30, every: 20ms }
faults:
  - { at: 100ms, partition: { isolate: c2 }, for: 150ms }
  - { at: 300ms, pause: c1, for: 50ms }
  - { at: 400ms, power-loss: chat1, restart: 100ms }`;
const options = statedOptions(prepareScenario(scenario, {}));
const limits = { rows: 10_000, nodes: 10, payloadLength: 1e6 };
const { diagram, result } = recordDiagram(options, limits);
const { rows, nodes, spans } = diagram;

describe('a diagram', () => {
  it('has every event, and joins each arrow with its read', () => {
    expect(new Set(rows.map(({ event }) => event)).size).toBe(result.events);
    const arrows = rows.filter(({ kind, label }) => kind === 'sent' && !label.includes('not read yet'));
    expect(arrows.length).toBeGreaterThan(30);
    for (const { node, to, counterpart = -1 } of arrows) {
      expect(rows[counterpart]).toMatchObject({ node: to, label: expect.stringContaining(`from ${nodes[node]}`) });
    }
  });

  it('marks a lost packet as lost, also just before the end of the run', () => {
    const lastMoment = `protocol: newsfeed
topology: { clients: 2, rooms: 1 }
operations: [{ at: 100ms, client: c1, broadcast: general }, { at: 101ms, client: c2, broadcast: general }]
faults: [{ at: 50ms, partition: { from: c1, to: gateways }, for: 1s }]
limits: { events: 20 }`;
    const { rows } = recordDiagram(statedOptions(prepareScenario(lastMoment, {})), limits).diagram;
    const post = rows.find(({ to, messageIds }) => to !== undefined && messageIds.includes('c1-1'));
    expect(rows.at(-1)!.atUs - post!.atUs).toBeLessThan(promptUs);
    expect(post).toMatchObject({ kind: 'unread', label: expect.stringMatching(/lost\)$/) });
  });

  it('ends each arrow at its read, and keeps the order of reads that have no shown row', () => {
    const sends = rows.flatMap(({ counterpart, to }, index) =>
      to === undefined || counterpart === undefined ? [] : index,
    );
    const readOf = (row: number) => rows[row]!.counterpart!;
    const { arrows } = layOutArrows(diagram, sends);
    const byEnd = arrows.toSorted((one, other) => one.end - other.end || one.dropPx - other.dropPx);
    expect(byEnd.map(({ row }) => row)).toEqual(sends.toSorted((one, other) => readOf(one) - readOf(other)));
    expect(byEnd).not.toEqual(arrows);

    const all = layOutArrows(diagram, [...rows.keys()]).arrows.filter(({ fate }) => fate === 'read');
    for (const { row, end, dropPx } of all) expect([rows[end]?.counterpart, dropPx]).toEqual([row, 0]);
    // The network has duplicated some packets.
    expect(all.length).toBeGreaterThan(sends.length);
  });

  it('labels an arrow with the packet that it carries', () => {
    for (const { label, payload = '' } of rows.filter(({ to }) => to !== undefined)) {
      expect(label).toContain(JSON.parse(payload).kind);
    }
  });

  it('finds every message in its packets: generated, scripted and probes', () => {
    const mixed = {
      protocol: 'chat-server',
      topology: { clients: 1, rooms: 1 },
      workload: { broadcasts: 1 },
      operations: [{ at: '50ms', client: 'c1', broadcast: 'general' }],
    } as const;
    const mixedOptions = statedOptions(prepareScenario(mixed, {}));
    const all = recordDiagram(mixedOptions, limits).diagram.rows;
    const found = new Set(all.flatMap(({ kind, messageIds }) => (kind === 'sent' ? messageIds : [])));
    expect([...found]).toEqual(['c1-2', 'c1-1', 'c1-3']);
  });

  it('has each fault from its start to its end', () => {
    const msOf = (row = -1) => (rows[row]?.atUs ?? 0) / 1_000;
    const shown = spans.map(
      (span) => `${span.kind} ${span.nodes.map((node) => nodes[node])} ${msOf(span.from)} ${msOf(span.to)}`,
    );
    expect([...new Set(shown)]).toEqual(['link c2 100 250', 'slow c1 300 350', 'down chat1 400 500']);
  });

  it('keeps the end of a long run and its faults, and says what it leaves out', () => {
    const cut = recordDiagram(options, { ...limits, rows: 50, nodes: 2 }).diagram;
    expect(cut.nodes).toHaveLength(2);
    // The evidence, the reads of its arrows and the faults come on top of the limit.
    expect(cut.rows.filter(({ level }) => level !== 'main').length).toBeLessThan(70);
    expect(diagram.rows.length).toBeGreaterThan(200);
    expect(cut.spans.map(({ kind }) => kind)).toContain('down');
    expect(cut.omitted.join(' ')).toMatch(/^Before event \d+, only .* 2 more nodes are left out/);
    expect(diagram.omitted).toEqual([]);
  });
});

it('the diagram of a failure has its timeline, also beyond the limit of rows', () => {
  const failing = statedOptions(inlineScenario(forgetfulServer));
  const { diagram, result } = recordDiagram(failing, { ...limits, rows: 1 });
  const timeline = diagram.timeline.map(({ row, actor, text }) => ({ event: diagram.rows[row]?.event, actor, text }));
  expect(timeline).not.toEqual([]);
  expect(result.timeline).toMatchObject(timeline);
  expect(diagram.rows.at(-1)?.event).toBe(result.findings[0]?.event);
  const arrows = diagram.rows.filter(({ kind }) => kind === 'sent');
  expect(arrows.filter(({ counterpart }) => counterpart !== undefined).length).toBeGreaterThan(1);
});

it('each step of the block has its row among the main ones, with an arrow for a transfer', () => {
  const { diagram, result } = recordDiagram(statedOptions(inlineScenario(forgetfulServer)), limits);
  const main = diagram.mainRows.map((row) => diagram.rows[row]);
  const block = blockOf({ ...result, finding: result.finding! });
  const steps = [...(block.paths?.rows ?? []), ...block.steps];
  expect(main).toMatchObject(steps.map(({ event }) => ({ event, level: 'main' })));
  const arrows = diagram.rows.filter(({ level, to }) => level === 'main' && to !== undefined);
  expect(arrows.flatMap(({ messageIds }) => messageIds)).toContain(result.finding?.messageId);
});

it('with virtual users, each arrow has both ends, and a shared process has its own column', () => {
  const virtualUsers = prepareScenario('scenarios/examples/node/http-chat.yaml', { set: ['programs.client.users=60'] });
  const { rows, nodes } = recordDiagram(statedOptions(virtualUsers), limits).diagram;
  expect(rows.flatMap(({ node, to }) => (to === undefined ? [] : [node, to]))).not.toContain(-1);
  expect(nodes).toContainEqual(expect.stringContaining('the process of'));
});

it.each([
  [Buffer.from('grüße\r\n'), 'grüße\r\n'],
  [Buffer.from('a\u202eb'), 'a\\xe2\\x80\\xaeb'],
  [Buffer.from([0x61, 0xff, 0]), 'a\\xff\\x00'],
  [Buffer.concat([Buffer.from([0x81, 6]), Buffer.from('мир')]), '\\x81\\x06мир'],
  [Buffer.from('\nПривет'), '\nПривет'],
  [{ bytes: Buffer.from('a'), count: 1n }, '{\n  "bytes": "a",\n  "count": "1"\n}'],
])('a payload loses no byte (%#)', (content, text) => {
  expect(payloadTextOf(content)).toBe(text);
});

it('a payload is unmasked only on a WebSocket', () => {
  const frame = Buffer.from('\x81\x82\x01\x01\x01\x01ih', 'latin1');
  expect(payloadTextOf(frame, true)).toContain('\nhi\n');
  expect(payloadTextOf(frame)).toBe('\\x81\\x82\\x01\\x01\\x01\\x01ih');
});
