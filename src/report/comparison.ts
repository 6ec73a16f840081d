/** The result of `tutti compare`: as the JSON of `--json`, and as a table that is made from that JSON. */
import { groupBy, itemAt } from '../base/lists.ts';
import { type Claim, claimsByGuarantee } from '../judge/claims.ts';
import { isCoverageGap } from '../judge/verdict.ts';
import type { RunResult } from '../run/index.ts';
import type { ModelPlan } from '../scenario/model.ts';
import type { Cell, ComparisonRow, ModelResult } from '../search/compare/index.ts';
import { messageDelay } from '../search/compare/scenarios.ts';
import { sparedNodesOf, type UntestedFailure } from '../search/compare/untested-failures.ts';
import type { Failure } from '../search/failures/failure.ts';
import { commandLine } from './command.ts';
import { type Colors, formatAverage, pluralize, shortDuration } from './format.ts';
import { modelText } from './model-text.ts';
import { type Fact, fact } from './summary.ts';
import { factLines } from './text.ts';
import { columnWidths, formatRow, padEnd, widestOf } from './width.ts';

interface FailureJson {
  /** The description of the finding. */
  readonly reason: string;
  readonly file: string;
}

interface CellJson extends Partial<FailureJson> {
  readonly verdict: Cell['verdict'] | 'untested';
  readonly remedy?: string;
  /** Set if the claim has passed, but these nodes never had the model's failure. */
  readonly spared?: readonly string[];
}

interface ModelJson {
  readonly name: string;
  readonly model: ModelPlan;
  readonly runs: number;
  readonly claims: Readonly<Partial<Record<Claim, CellJson>>>;
  readonly otherFindings: readonly FailureJson[];
}

interface CostsJson {
  readonly clients: number;
  readonly packetsPerBroadcast: number;
  readonly heartbeatsPerBroadcast: number;
  readonly latencyUs: RunResult['latencyUs'];
}

export interface ProtocolJson {
  readonly protocol: string;
  readonly ownModel: ModelPlan;
  /** The failures that no run had, although a model has them. */
  readonly untestedFailures: readonly UntestedFailure[];
  /** The protocol's packet counts and latency, measured in a run without faults. Null if that run did not pass. */
  readonly costs: CostsJson | null;
  readonly models: readonly ModelJson[];
}

/** Writes a failure file, and returns its path. */
type SaveFailure = (name: string, failure: Failure) => string;

export function comparisonJson(rows: readonly ComparisonRow[], save: SaveFailure): readonly ProtocolJson[] {
  return rows.map(({ name: protocol, ownModel, untestedFailures, models, costs }) => ({
    protocol,
    ownModel,
    untestedFailures,
    costs: costs === undefined ? null : costsJson(costs),
    models: models.map((result) => modelJson(protocol, result, sparedNodesOf(untestedFailures, result.model), save)),
  }));
}

function costsJson({ bounds, packets, latencyUs }: RunResult): CostsJson {
  return {
    clients: bounds.clients,
    packetsPerBroadcast: packets.sent / packets.broadcasts,
    heartbeatsPerBroadcast: packets.heartbeats / packets.broadcasts,
    latencyUs,
  };
}

function modelJson(
  protocol: string,
  { cells, otherFailures, ...result }: ModelResult,
  spared: readonly string[],
  save: SaveFailure,
): ModelJson {
  const failureJson = (column: string, failure: Failure) => ({
    reason: failure.finding.description,
    file: save(`${protocol}.${result.name}.${column}.json`, failure),
  });
  const cellJson = (claim: Claim, { verdict, questions, failure }: Cell): CellJson => {
    if (failure !== undefined) return { verdict, ...failureJson(claim, failure) };
    const question = questions.find((each) => !isCoverageGap(each)) ?? questions[0];
    if (question === undefined) return spared.length > 0 ? { verdict, spared } : { verdict };
    return {
      verdict: isCoverageGap(question) ? 'untested' : verdict,
      reason: question.reason,
      remedy: question.remedy,
    };
  };
  return {
    ...result,
    claims: Object.fromEntries([...cells].map(([claim, cell]) => [claim, cellJson(claim, cell)])),
    otherFindings: otherFailures.map((failure, index) => failureJson(`other-${index + 1}`, failure)),
  };
}

const tableColumns = 80;
/** A longer name stands above its marks. */
const maxNameWidth = 36;
const gap = '  ';

const marks = {
  passed: { mark: '✓', color: 'good' },
  failed: { mark: '✗', color: 'bad' },
  untested: { mark: '-', color: 'faint' },
  inconclusive: { mark: '?', color: 'warn' },
} as const;

/**
 * Formats the comparison table, without a trailing newline. `seeds` is the number of random runs for each protocol and
 * fault model.
 */
export function comparisonText(rows: readonly ProtocolJson[], seeds: number, colors: Colors): string {
  const models = (rows[0]?.models ?? []).map(
    ({ name, model }, index) => `${index + 1}. ${name}: ${modelText({ ...model, detector: 'none' })}`,
  );
  const facts = [
    ...fact('Never met', rows.flatMap(untestedFailureLines), 'warning'),
    ...fact('Marks', [
      `✓ passed in ${pluralize(seeds, 'random run')}`,
      '✗ failed   - not tested   ? inconclusive',
      ...(rows.some(hasSparingPass) ? ['✓* passed, but the nodes under Never met were spared that failure'] : []),
      'a ✓ means that the sampled runs passed, and is no proof; tutti explore searches further',
      'each cell has one mark for each model:',
      ...models,
    ]),
    ...fact('Claims', [
      'reliable: if a node that never crashes delivers a message, all such nodes do',
      'uniform: the same, even if the node that delivered the message crashes',
    ]),
    ...fact('Costs', costsLines(rows)),
    ...fact('Assumes', assumptionLines(rows)),
    ...fact('Not tested', reasonLines(rows, 'untested')),
    ...fact('Inconclusive', reasonLines(rows, 'inconclusive'), 'warning'),
    ...otherFindingFacts(rows),
    ...fact('Repeat', repeatLines(rows), 'command'),
  ];
  return [...tableLines(rows, colors), ...factLines(facts, colors, tableColumns)].join('\n');
}

function hasSparingPass({ models }: ProtocolJson): boolean {
  return models.some(({ claims }) => Object.values(claims).some(({ spared }) => spared !== undefined));
}

/** Each mark takes two columns: a space or an asterisk follows it. */
function markText(cell: CellJson | undefined, colors: Colors): string {
  const { mark, color } = marks[cell?.verdict ?? 'inconclusive'];
  return cell?.spared === undefined ? `${colors[color](mark)} ` : colors.warn(`${mark}*`);
}

/**
 * Adjacent columns that stay in one table. `lines` has two headings, and then one line for each protocol. Each line is
 * padded to `width`, because painted text cannot be measured.
 */
interface Columns {
  readonly width: number;
  readonly lines: readonly string[];
}

/** The columns do not fit side by side, so they continue in a further table. An empty line follows each table. */
function tableLines(rows: readonly ProtocolJson[], colors: Colors): readonly string[] {
  const names = ['', '', ...rows.map(({ protocol }) => protocol)];
  const nameWidth = widestOf(names.filter((name) => widestOf([name]) <= maxNameWidth));
  const groups = Object.entries<readonly Claim[]>(claimsByGuarantee).map(([guarantee, claims]) =>
    guaranteeColumns(guarantee, claims, rows, colors),
  );
  const tables: Columns[] = [];
  for (const group of [...groups, costsColumns(rows, colors)]) {
    const joined = sideBySide([...tables.slice(-1), group]);
    if (nameWidth + gap.length + joined.width <= tableColumns) tables.splice(-1, 1, joined);
    else tables.push(group);
  }
  const linesOf = (name: string, cells: string) => {
    const lineOf = (start: string) => (padEnd(start, nameWidth) + gap + cells).trimEnd();
    return widestOf([name]) > nameWidth ? [name, lineOf('')] : [lineOf(name)];
  };
  return tables.flatMap(({ lines }) => [...names.flatMap((name, index) => linesOf(name, itemAt(lines, index))), '']);
}

function sideBySide(parts: readonly Columns[]): Columns {
  return {
    width: parts.reduce((sum, { width }) => sum + gap.length + width, -gap.length),
    lines: itemAt(parts, 0).lines.map((_, index) => parts.map(({ lines }) => lines[index]).join(gap)),
  };
}

function guaranteeColumns(
  guarantee: string,
  claims: readonly Claim[],
  rows: readonly ProtocolJson[],
  colors: Colors,
): Columns {
  const marksWidth = 2 * (rows[0]?.models.length ?? 0);
  const columnOf = (claim: Claim): Columns => {
    const width = Math.max(claim.length, marksWidth);
    const heading = claims.length > 1 ? padEnd(claim, width, colors.faint) : ' '.repeat(width);
    const cells = rows.map(({ models }) => models.map((model) => markText(model.claims[claim], colors)).join(''));
    return { width, lines: [heading, ...cells.map((cell) => cell + ' '.repeat(width - marksWidth))] };
  };
  const { width, lines } = sideBySide(claims.map(columnOf));
  return { width, lines: [padEnd(guarantee, width, colors.strong), ...lines] };
}

function costsColumns(rows: readonly ProtocolJson[], colors: Colors): Columns {
  const cells = [['packets', 'latency'], ...rows.map(({ costs }) => costsTexts(costs))];
  const widths = columnWidths(cells);
  const [heading = '', ...body] = cells.map((row) => formatRow(row, widths, [{ align: 'right' }, { align: 'right' }]));
  return { width: heading.length, lines: [colors.strong(heading), ' '.repeat(heading.length), ...body] };
}

function costsTexts(costs: CostsJson | null): readonly string[] {
  if (costs === null) return ['?', '?'];
  const { packetsPerBroadcast, heartbeatsPerBroadcast, latencyUs } = costs;
  const heartbeats = heartbeatsPerBroadcast > 0 ? `+${Math.ceil(heartbeatsPerBroadcast)}` : '';
  // Round down to whole milliseconds, because the quantile is only accurate to a few percent.
  const wholeMs = Math.floor(latencyUs.p50 / 1_000);
  return [formatAverage(packetsPerBroadcast) + heartbeats, shortDuration(wholeMs * 1_000)];
}

function costsLines(rows: readonly ProtocolJson[]): readonly string[] {
  const clients = rows.find(({ costs }) => costs !== null)?.costs?.clients;
  if (clients === undefined) return [];
  return [
    'packets (+heartbeats) for each broadcast, and the median time until a delivery',
    `from a run without faults, with ${pluralize(clients, 'client')}, in which each packet takes ${messageDelay}`,
  ];
}

const failurePhrases: Readonly<Record<UntestedFailure['failure'], string>> = {
  crash: 'a crash',
  'permanent-crash': 'a permanent crash',
  restart: 'a restart',
};

function untestedFailureLines({ protocol, untestedFailures, models }: ProtocolJson): readonly string[] {
  const ofNodes = groupBy(untestedFailures, ({ failure, isReliable }) => `${failure} ${isReliable}`).map((tiers) => {
    const [{ failure, isReliable }] = tiers;
    const names = tiers.flatMap(({ nodes }) => (nodes.length > 2 ? `any of ${nodes[0]} to ${nodes.at(-1)}` : nodes));
    const list = [names.slice(0, -1).join(', '), names.at(-1)].filter(Boolean).join(' or ');
    return `${failurePhrases[failure]} of ${list}${isReliable ? ', which it assumes to be reliable' : ''}`;
  });
  const ofDetector = models
    .filter(({ model }) => model.detector === 'perfect')
    .map(
      ({ name }) => `a false suspicion: it has a perfect failure detector under ${name}, and none under crash-recovery`,
    );
  return [...ofNodes, ...ofDetector].map((text) => `${protocol}: ${text}`);
}

/** Lists the protocols that assume FIFO links. The compared fault models cover every other kind of link and failure. */
function assumptionLines(rows: readonly ProtocolJson[]): readonly string[] {
  return rows
    .filter(({ ownModel, models }) => models.every(({ model }) => model.links !== 'fifo') && ownModel.links === 'fifo')
    .map(({ protocol }) => `${protocol} assumes FIFO links; to test it with FIFO links, add --set model.links=fifo`);
}

/**
 * Returns one line for each distinct reason for this verdict. Names the protocols and models only if there are at most
 * three.
 */
function reasonLines(rows: readonly ProtocolJson[], verdict: CellJson['verdict']): readonly string[] {
  const placesByReason = new Map<string, Set<string>>();
  for (const { protocol, models } of rows) {
    for (const { name, claims } of models) {
      for (const { reason = '' } of Object.values(claims).filter((cell) => cell.verdict === verdict))
        placesByReason.getOrInsertComputed(reason, () => new Set()).add(`${protocol} under ${name}`);
    }
  }
  return [...placesByReason].map(([reason, places]) =>
    places.size > 3 ? reason : `${[...places].join(', ')}: ${reason}`,
  );
}

function otherFindingFacts(rows: readonly ProtocolJson[]): readonly Fact[] {
  const findings = rows.flatMap(({ models }) => models.flatMap(({ otherFindings }) => otherFindings));
  return findings.flatMap(({ reason, file }, index) => [
    ...fact(index === 0 ? 'Also found' : '', [reason], 'warning'),
    ...fact('', [`  ${commandLine({ command: 'replay', file })}`], 'command'),
  ]);
}

function repeatLines(rows: readonly ProtocolJson[]): readonly string[] {
  const cells = rows.flatMap(({ models }) => models.flatMap(({ claims }) => Object.values(claims)));
  const [file] = cells.flatMap((cell) => cell.file ?? []);
  if (file === undefined) return [];
  return ['each ✗ has a failure file, PROTOCOL.MODEL.CLAIM.json:', commandLine({ command: 'replay', file })];
}
