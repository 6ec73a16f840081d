import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { OutputFolder } from '../../../src/cli/output-folder.ts';
import type { ScenarioError } from '../../../src/scenario/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function openFolder(folder: string) {
  const told: ScenarioError[] = [];
  return { told, output: new OutputFolder(folder, (problem) => told.push(problem)) };
}

describe('an output folder', () => {
  it('is created with its first file, and has no partial files', () => {
    const folder = join(temporaryFolder(), 'a/b');
    const { output } = openFolder(folder);
    expect(existsSync(folder)).toBe(false);
    output.write('x.json', '1');
    output.write('x.json', '2');
    expect(readdirSync(folder)).toEqual(['x.json']);
    expect(readFileSync(join(folder, 'x.json'), 'utf8')).toBe('2');
  });

  it('reports an error once, and continues', () => {
    const file = join(temporaryFolder({ taken: '' }), 'taken');
    const { output, told } = openFolder(file);
    output.write('a.json', '');
    output.write('b.json', '');
    expect(told).toMatchObject([{ file, message: 'cannot write a.json there: expected a folder, found a file' }]);
    expect([...output.failedFiles]).toEqual(['a.json', 'b.json']);
    expect(output.problems).toEqual(told);
  });

  it('is refused if nothing can be written there, and the check leaves no files', () => {
    const folder = temporaryFolder({ taken: '' });
    const refusal = (path: string) => () => openFolder(join(folder, path)).output.requireWritable();
    expect(refusal('taken')).toThrow('cannot write anything there: expected a folder, found a file');
    expect(refusal('taken/below')).toThrow('expected a folder, found a file');
    for (const path of ['.', 'new', 'new/below']) expect(refusal(path)).not.toThrow();
    expect(readdirSync(folder)).toEqual(['taken']);
  });
});
