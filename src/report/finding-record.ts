/** The record that describes a finding in the terminal, HTML, JUnit, GitHub and JSON. Reports only lay it out. */

import { groupBy } from '../base/lists.ts';
import { describeKeyUnder } from '../checker/index.ts';
import { idOfKey, isSameKey } from '../contract/finding-key.ts';
import { isAboutSameMessage } from '../explain/groups.ts';
import { type Finding, isUnwaived } from '../judge/index.ts';
import type { FailureReport, TimelineStep } from '../run/index.ts';
import { sentencesOf } from './finding.ts';
import { type UsualFix, usualFixOf } from './usual-fix.ts';

export interface FindingRecord {
  /** The symptom in general words, such as `a client gets a message twice`. */
  readonly title: string;
  /** Its `description` is the symptom, and its `explanation` the last observation. */
  readonly finding: Finding;
  /** One finding for each further check that the message violates, or that fails as a result. */
  readonly alsoViolated: readonly (Finding & { readonly title: string })[];
  /** Has the timeline. */
  readonly run: FailureReport;
  readonly usualFix: UsualFix | undefined;
  /** Repeats the run. */
  readonly command: string | undefined;
}

export function findingRecordOf(run: FailureReport, command?: string): FindingRecord {
  const { finding } = run;
  const ofRun = run.findings
    .filter((each) => isUnwaived(each) === isUnwaived(finding))
    .filter((each) => isAboutSameMessage(each, finding) || isSameKey(each.causedBy?.key, finding.key));
  const byKey = groupBy([finding, ...ofRun], ({ key }) => idOfKey(key));
  return {
    title: titleOf(finding, run.guarantees),
    finding,
    alsoViolated: byKey.slice(1).map(([first]) => ({ ...first, title: titleOf(first, run.guarantees) })),
    run,
    usualFix: usualFixOf(finding, run),
    command,
  };
}

export function titleOf({ key }: Pick<Finding, 'key'>, { to }: Pick<FailureReport['guarantees'], 'to'>): string {
  return describeKeyUnder(to, key);
}

/**
 * One line for each further violation. Its observation follows if that differs, since it may show another bug. The
 * violations that the checker attributes to another one share the last line.
 */
export function alsoViolatedLines({ finding, alsoViolated }: FindingRecord): string[] {
  const independent = alsoViolated.filter(({ causedBy }) => causedBy === undefined);
  const effects = alsoViolated.filter((each) => !independent.includes(each)).map(({ title }) => title);
  const lines = independent.flatMap(({ property, title, description, explanation }) => {
    const isNew = explanation !== undefined && explanation.text !== finding.explanation?.text;
    return [`${title}: ${description}   (${property})`, ...(isNew ? [`  ${explanation.text}`] : [])];
  });
  return effects.length === 0 ? lines : [...lines, effects.join('; ')];
}

export function usualFixLines({ usualFix }: FindingRecord): string[] {
  return usualFix === undefined ? [] : [`${usualFix.text}: ${usualFix.link}`];
}

export function findingJson({ title, finding, alsoViolated, run, usualFix, command }: FindingRecord) {
  const fieldsOf = (each: Finding) => ({ guarantee: each.property, key: each.key, ...sentencesOf(each) });
  return {
    title,
    ...fieldsOf(finding),
    alsoViolated: alsoViolated.map((each) => ({ title: each.title, ...fieldsOf(each) })),
    timeline: stepsJson(run.timeline),
    ...(run.stateTable && { stateTable: run.stateTable }),
    usualFix: usualFix ?? null,
    command: command ?? null,
  };
}

export function stepsJson(steps: readonly TimelineStep[]) {
  return steps.map(({ mark, nodes: _, index: _index, ...step }) => ({ ...step, mark: mark ?? null }));
}
