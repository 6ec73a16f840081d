/**
 * `tutti list` prints scenario files, the tests of a scenario, built-in protocols, properties, kinds of faults, or
 * the keys of a scenario file.
 */

import { dirname, resolve } from 'node:path';
import { InputError } from '../../api/inputs.ts';
import { readText } from '../../base/files/read.ts';
import { shippedFolder } from '../../base/installation/shipped-scenarios.ts';
import { builtInProperties } from '../../checker/index.ts';
import { commandName, completeGuarantees, type Protocol } from '../../contract/index.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { guaranteesText } from '../../report/finding.ts';
import { type Colors, columnWidths, formatRow } from '../../report/index.ts';
import { modelText } from '../../report/model-text.ts';
import { knownNamesOf } from '../../run/index.ts';
import { catalogue, usageOf } from '../../scenario/fault-catalogue.ts';
import { parseScenario, scenarioKeys } from '../../scenario/index.ts';
import { completeModel } from '../../scenario/model.ts';
import { type SystemKind, systemKinds } from '../../scenario/values/system-kind.ts';
import { registry } from '../../search/load/built-in-protocols.ts';
import { readCompose } from '../../search/load/compose.ts';
import { pickOne } from '../errors.ts';
import { findScenarioFiles, ownScenarioPaths } from '../inputs.ts';
import { listTests } from '../list-tests.ts';
import {
  defaultScenariosHelp,
  defineCommand,
  jsonOption,
  type OptionValues,
  optionGroup,
  setOption,
} from '../options.ts';
import { toolVersion as nameAndVersion, type Terminal } from '../terminal.ts';

const listKinds = ['scenarios', 'tests', 'protocols', 'properties', 'faults', 'keys'] as const;

type LabeledText = readonly [label: string, text: string];

/** One row of the list. `--verbose` adds the details. */
interface Item {
  readonly name: string;
  readonly columns: readonly LabeledText[];
  readonly summary: string;
  readonly details: readonly LabeledText[];
}

const testOptions = optionGroup('Tests:', {
  test: {
    value: 'name',
    isList: true,
    help: 'list the tests that NAME selects, such as smoke or crashes; --verbose adds their steps (repeatable)',
  },
  set: setOption,
});

const listOptions = {
  verbose: { short: 'v', help: 'print all details' },
  json: jsonOption,
  ...testOptions,
} as const;

export const listCommand = defineCommand({
  arguments: [
    { syntax: '<kind>', help: listKinds.join(' | ') },
    {
      syntax: '[scope...]',
      help: `after "keys": either programs or protocols; after "tests": a scenario with programs and the key chaos (default: tutti.yaml); after "scenarios": the folders to search (default: ${defaultScenariosHelp}, or else the scenarios that come with tutti)`,
    },
  ],
  options: listOptions,
  example: 'tutti list keys programs',
  details: `tutti list tests summarizes the test plan of tutti explore. The plan is built from a first run that
profiles the system. This command makes that run, but does not check it.`,
  action: listItems,
});

function listItems(
  kind: string,
  scopes: readonly string[],
  options: OptionValues<typeof listOptions>,
  terminal: Terminal,
): ExitCode {
  const chosen = pickOne('tutti list', kind, listKinds);
  if (chosen === 'tests') {
    listTests(scopes, options, terminal);
    return ExitCode.ok;
  }
  const misplaced = Object.keys(options).find((name) => name in testOptions);
  if (misplaced !== undefined) throw InputError.of(`--${misplaced}`, 'works only with tutti list tests');
  const items = itemsOf[chosen](scopes);
  if (options.json === true) {
    const list = items.map(({ name, columns, summary, details }) => ({
      name,
      ...Object.fromEntries(columns),
      summary,
      details: details.map(([label, text]) => ({ label, text })),
    }));
    terminal.print(JSON.stringify({ toolVersion: nameAndVersion, [chosen]: list }, undefined, 2));
  } else {
    terminal.print(listText(items, options.verbose === true, terminal.colors));
  }
  return ExitCode.ok;
}

type ItemKind = Exclude<(typeof listKinds)[number], 'tests'>;

const itemsOf: Readonly<Record<ItemKind, (scopes: readonly string[]) => readonly Item[]>> = {
  scenarios: scenarioItems,
  protocols: () => [...registry.values()].map(protocolItem),
  properties: () => {
    const protocolProperties = [...registry.values()].flatMap(({ properties = [] }) => properties);
    return [...builtInProperties, ...protocolProperties].map(({ name, summary, checks }) => {
      return { name, columns: [], summary, details: Object.entries(checks) };
    });
  },
  faults: () =>
    catalogue.map((entry) => {
      const { name, category, summary, decisionId, budget, scenario } = entry;
      const decisionDetails = decisionId === undefined ? [] : [['decided by', decisionId] as const];
      const budgetDetails = budget === undefined ? [] : [['model', limitTexts[budget]] as const];
      const columns: readonly LabeledText[] = [
        ['of', category],
        ['shown by', scenario],
      ];
      return {
        name,
        columns,
        summary,
        details: [...usageOf(entry), ...decisionDetails, ...budgetDetails],
      };
    }),
  keys: (scopes) => {
    const chosen = scopes.map((scope) => pickOne('tutti list keys', scope, systemKinds));
    return (chosen.length > 0 ? chosen : systemKinds).flatMap(keyItems);
  },
};

function keyItems(system: SystemKind): readonly Item[] {
  return scenarioKeys(system).map(({ path, summary, defaultValue = '' }) => ({
    name: path,
    columns: [
      ['for', system],
      ['default', defaultValue],
    ],
    summary,
    details: [],
  }));
}

/** Describes which limit of the fault model a fault counts toward. */
const limitTexts = {
  'bad-copy': 'counts toward the limit model.damaged; random faults stay within that limit',
  'lost-node': 'counts toward the limit model.lost if it hits a replica',
  beyond: 'outside every fault model; never injected at random',
} as const;

function scenarioItems(folders: readonly string[]): readonly Item[] {
  const paths = folders.length > 0 ? folders : ownScenarioPaths();
  const { files, errors } = findScenarioFiles(paths.length > 0 ? paths : [shippedFolder]);
  if (errors.length > 0) throw new InputError(errors);
  const namesAllowedInScenario = knownNamesOf(registry.values());
  return files.map((file) => {
    const parsed = parseScenario(readText(file), file, namesAllowedInScenario, {
      allowUnknownProtocol: true,
      absolutePath: resolve(file),
      readCompose: (request) => readCompose(request, dirname(file)),
    });
    if ('errors' in parsed) throw new InputError(parsed.errors);
    const { name, protocol, mutant, expect, summary, sometimes, seed } = parsed.scenario;
    const verdict = expect.kind === 'violated' ? `violated: ${expect.names.join(', ')}` : expect.kind;
    return {
      name,
      columns: [
        ['protocol', mutant === undefined ? protocol : `${protocol}+${mutant}`],
        ['expect', verdict],
      ],
      summary,
      details: [
        ['file', file],
        ['seed', seed],
        ...(sometimes.length === 0 ? [] : [['sometimes', sometimes.join(', ')] as const]),
      ],
    };
  });
}

function protocolItem(protocol: Protocol): Item {
  const { name, summary = '', observes = [], commands = {}, sometimes = [], settings = {}, mutants = {} } = protocol;
  const about = (label: string, words: readonly string[]) => {
    return words.length === 0 ? [] : [[label, words.join(', ')] as const];
  };
  return {
    name,
    columns: [],
    summary,
    details: [
      ['claims', guaranteesText(completeGuarantees(protocol.guarantees ?? {}))],
      ['model', modelText(completeModel({}, protocol.model))],
      ...about(
        'tiers',
        Object.entries(protocol.tiers ?? {}).map(([tier, { count }]) => `${count} ${tier}`),
      ),
      // Every protocol reports the events `broadcast`, `outcome` and `delivered`, so they are not in its `observes`
      // list.
      ...about('observes', ['broadcast', 'outcome', 'delivered', ...observes]),
      ...Object.entries(commands).flatMap(([group, words = []]) => about(`${group} commands`, words.map(commandName))),
      ...about('sometimes', sometimes),
      ...Object.entries(settings).map(([key, { summary: text, default: defaultValue, min, max }]) => {
        return [`setting ${key}`, `${text} ${defaultValue} unless set, from ${min} to ${max}`] as const;
      }),
      ...Object.entries(mutants).map(([key, { summary: text, breaks }]) => {
        return [`mutant ${key}`, `${text} Breaks ${breaks.join(', ')}.`] as const;
      }),
    ],
  };
}

function listText(items: readonly Item[], verbose: boolean, colors: Colors): string {
  const rows = items.map(({ name, columns, summary }) => [name, ...columns.map(([, text]) => text), summary]);
  const widths = columnWidths(rows);
  const left = { align: 'left' } as const;
  const columns = [{ ...left, paint: colors.strong }, ...(items[0]?.columns ?? []).map(() => left), left];
  const labels = columnWidths(items.flatMap(({ details }) => details.map(([label]) => [label])));
  return items
    .flatMap(({ details }, index) => {
      const head = formatRow(rows[index] ?? [], widths, columns);
      if (!verbose) return [head];
      const detailLines = details.map(([label, text]) => `  ${colors.faint(label.padEnd(labels[0] ?? 0))}  ${text}`);
      return [...(index === 0 ? [] : ['']), head, ...detailLines];
    })
    .join('\n');
}
