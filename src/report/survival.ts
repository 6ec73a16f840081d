/** The survival table of a scenario (runs and findings for each class of faults) as a grid, as text and as Markdown. */
import type { Guarantees } from '../contract/index.ts';
import type { Survival } from '../search/survival.ts';
import { commandLine, pathInFolder } from './command.ts';
import { type Colors, formatCount, pluralize } from './format.ts';

/** A cell without findings. */
export const greenCell = '·';

export function survivalTitle({ testCase }: Survival): string {
  return `What the programs of ${testCase.file} survive`;
}

function columnTitle(kind: string): string {
  return kind.replaceAll('-', ' ');
}

/** The header, then a row for each class. The last cell has the paths of the row's failure files, in column order. */
export function survivalGrid({ columns, rows }: Survival, outFolder: string): readonly (readonly string[])[] {
  return [
    ['', 'runs', ...columns.map(columnTitle), ''],
    ...rows.map(({ faults, runs, findings }) => [
      faults,
      formatCount(runs),
      ...columns.map((column) => {
        const finding = findings.find(({ kind }) => kind === column);
        return finding === undefined ? greenCell : formatCount(finding.runs);
      }),
      findings.flatMap(({ file }) => (file === null ? [] : pathInFolder(outFolder, file))).join('\n'),
    ]),
  ];
}

/** A row with fewer runs proves little: a race may need a dozen runs to show. */
const minConvincingRuns = 20;

export function survivalNotes(survival: Survival, outFolder: string): readonly string[] {
  const {
    rows,
    classesNotDrawn,
    classesWithoutEffect,
    failsInMix,
    reclassified,
    repeats,
    fileToShrink,
    harmlessPowerLosses,
    vacuous,
    weaker,
  } = survival;
  const hasFewRuns = rows.some(
    ({ faults, runs, findings }) => faults !== 'no faults' && findings.length === 0 && runs < minConvincingRuns,
  );
  const onlyVacuous = vacuous.map(({ faults }) => faults).filter((name) => !rows.some(({ faults }) => faults === name));
  const vacuousCounts = vacuous.map(({ faults, seeds }) => `${faults} (${pluralize(seeds.length, 'run')})`);
  const notes = [
    ...reclassifiedNotes(reclassified),
    ...repeats.map(
      ({ row, column, seed, earlierSeed }) =>
        `${row}: the \`${columnTitle(column)}\` failure of seed ${seed} probably repeats that of seed ${earlierSeed}; replay its file for a timeline`,
    ),
    classesNotDrawn.length > 0 && `${classesNotDrawn.join(', ')}: not tried yet`,
    classesWithoutEffect.length > 0 && `${classesWithoutEffect.join(', ')}: drawn, but no such fault happened`,
    onlyVacuous.length > 0 && `${onlyVacuous.join(', ')}: not tested, because every run was vacuous`,
    failsInMix.length > 0 && `${failsInMix.join(', ')}: held alone, but not in a mix; left out of the lines below`,
    failsInMix.length > 0 &&
      fileToShrink !== undefined &&
      `the mix may not need all these classes, so shrinking may win some back: ${commandLine({ command: 'shrink', file: pathInFolder(outFolder, fileToShrink) })}`,
    harmlessPowerLosses > 0 &&
      `power-loss: no unsynced data was lost or torn in ${pluralize(harmlessPowerLosses, 'power loss', 'power losses')}, so recovery from that is untested`,
    hasFewRuns && `a green row with fewer than ${minConvincingRuns} runs proves little: explore for longer`,
    vacuous.length > 0 &&
      `vacuous, and not counted: ${vacuousCounts.join(', ')}; \`tutti run --seed ${vacuous[0]?.seeds[0]}\` says why`,
    weaker && weakerGuaranteesNote(weaker),
  ];
  return notes.filter((note) => typeof note === 'string');
}

function weakerGuaranteesNote({ rows, claims }: NonNullable<Survival['weaker']>): string {
  const condition = claims.order === undefined ? '' : ' and no client resumes after its last id';
  const settings = Object.entries(claims).map(([key, value]) => `\`${key}: ${value}\``);
  return `${rows.join(', ')}: if this is by design${condition}, claim ${settings.join(' and ')}, and explore again`;
}

/**
 * A failure moves to another row if it also happens with fewer classes of faults. One note for each column and pair of
 * rows.
 */
function reclassifiedNotes(reclassified: Survival['reclassified']): readonly string[] {
  const notes = reclassified.map(({ kind, from, to }) => {
    const alike = reclassified.filter((each) => each.kind === kind && each.from === from && each.to === to);
    const seeds = new Set(alike.map(({ seed }) => seed));
    const faults = to === 'no faults' ? 'without faults' : `with ${to} alone`;
    return `${from}: the \`${columnTitle(kind)}\` failure of seed ${[...seeds].join(', ')} also happens ${faults}, and counts in that row`;
  });
  return [...new Set(notes)];
}

/** The settings under which the programs pass: one sentence, and the lines for the scenario file. */
export function adviceToMakeItPass({ testCase, rows, passingSettings, seedsWithoutResult }: Survival): {
  sentence: string;
  lines: readonly string[];
} {
  const [seed] = seedsWithoutResult;
  if (seed !== undefined) {
    const command = commandLine({ command: 'run', file: testCase.file, options: { seed, set: testCase.sets } });
    return {
      sentence: `The table leaves out ${pluralize(seedsWithoutResult.length, 'seed')} without a result. Find the cause first: ${command}`,
      lines: [],
    };
  }
  if (passingSettings === undefined) {
    const failsAlways = rows.some(({ faults, findings }) => faults === 'no faults' && findings.length > 0);
    const sentence = failsAlways
      ? 'The programs fail without any drawn fault. Fix that first: the same findings in other rows may have the same cause.'
      : 'No class of faults has held in all its runs, so there are no settings for CI yet.';
    return { sentence, lines: [] };
  }
  const { chaos, guarantees, firstSeed, seeds } = passingSettings;
  // Leave out the `--set` options that would override the suggested lines.
  const set = testCase.sets.filter((setting) => !/^(chaos|guarantees)\b/.test(setting));
  const hasFindings = rows.some(({ findings }) => findings.length > 0);
  if (!hasFindings && rows.reduce((total, { runs }) => total + runs, 0) < minConvincingRuns) {
    const longer = commandLine({ command: 'explore', file: testCase.file, options: { for: '5m', set: testCase.sets } });
    return { sentence: `No failure yet, but too few runs to trust. Search further: ${longer}`, lines: [] };
  }
  const options = { ...(firstSeed > 1 && { seed: String(firstSeed) }), seeds: String(seeds), set };
  const command = commandLine({ command: 'explore', file: testCase.file, options });
  const advice = `run \`${command}\` in CI, with these lines in the scenario:`;
  return {
    sentence: hasFindings
      ? [
          'Fix the failures first. Unless shrinking has shown that a failure needs its faults, the bug may also happen',
          'without them, and a shorter `chaos:` list only hides it.',
          `Only if the red rows are by design, ${advice}`,
        ].join('\n')
      : `To keep the green rows green, ${advice}`,
    lines: [`chaos: [${chaos.join(', ')}]`, guaranteesLine(guarantees)],
  };
}

/** In the syntax of a scenario file. */
function guaranteesLine({ delivery, order, to, persisted }: Guarantees): string {
  return `guarantees: { delivery: ${delivery}, order: ${order}, to: ${to}, persisted: ${persisted} }`;
}

/** Without a final line end. */
export function survivalText(survival: Survival, outFolder: string, colors: Colors): string {
  const grid = survivalGrid(survival, outFolder);
  const widths = grid[0]!.slice(0, -1).map((_, column) => Math.max(...grid.map((row) => row[column]!.length)));
  const indent = ' '.repeat(widths.reduce((total, width) => total + width + 3, 2));
  const lines = grid.map((row, rowIndex) => {
    const cells = widths.map((width, column) => {
      const text = row[column]!;
      if (column === 0) return text.padEnd(width);
      const paint = rowIndex === 0 || column === 1 ? colors.faint : text === greenCell ? colors.good : colors.bad;
      return paint(text.padStart(width));
    });
    return `  ${[...cells, row.at(-1)!.replaceAll('\n', `\n${indent}`)].join('   ')}`.trimEnd();
  });
  const advice = adviceToMakeItPass(survival);
  return [
    colors.strong(survivalTitle(survival)),
    '',
    ...lines,
    ...survivalNotes(survival, outFolder).map((note) => `  ${note}`),
    '',
    advice.sentence,
    ...(advice.lines.length === 0 ? [] : ['', ...advice.lines]),
  ].join('\n');
}

export function survivalMarkdown(survival: Survival, outFolder: string): readonly string[] {
  const [header = [], ...rows] = survivalGrid(survival, outFolder);
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  const code = (paths: string) =>
    paths.replace(/.+/g, (path) => `\`${path.replaceAll('|', '\\|')}\``).replaceAll('\n', '<br>');
  const mark = (count: string) => (count === greenCell ? '✅' : `❌ ${count}`);
  const advice = adviceToMakeItPass(survival);
  return [
    `### ${survivalTitle(survival)}`,
    '',
    line(header),
    line(header.map((_, column) => (column === 0 || column === header.length - 1 ? '---' : '--:'))),
    ...rows.map((row) => line([...row.slice(0, 2), ...row.slice(2, -1).map(mark), code(row.at(-1)!)])),
    '',
    ...survivalNotes(survival, outFolder).map((note) => `- ${note}`),
    '',
    advice.sentence,
    ...(advice.lines.length === 0 ? [] : ['', '```yaml', ...advice.lines, '```']),
    '',
  ];
}
