import { describe, expect, it } from 'vitest';
import { traceEndLine, traceHeaderLine, traceLine } from '../../../src/report/index.ts';
import { resultWith } from '../../support/results.ts';
import { entryWith } from '../../support/trace.ts';

const entry = entryWith({ event: 7, cause: 3, atUs: 1_500, what: 'receive', other: 2 });
const nameOf = (node: number) => ['the environment', 's1', 'c1'][node] ?? '?';

function detailOf(detail: unknown): unknown {
  return JSON.parse(traceLine(entryWith({ ...entry, detail }), nameOf, () => 'told')).detail;
}

describe('a trace', () => {
  it('begins with the run and the version of the format', () => {
    const header = {
      toolVersion: 'tutti 0.2.0',
      scenario: 'a',
      protocol: 'b',
      mutant: null,
      seed: '7',
      nodes: ['s1', 'c1'],
    };
    expect(JSON.parse(traceHeaderLine(header))).toEqual({ format: 'tutti-trace', version: 1, ...header });
  });

  it('has a line for each entry, with names of nodes', () => {
    expect(JSON.parse(traceLine(entry, nameOf, ({ what }, name) => `${name(1)} ${what}`))).toEqual({
      event: 7,
      cause: 3,
      atUs: 1_500,
      node: 's1',
      what: 'receive',
      other: 'c1',
      text: 's1 receive',
    });
  });

  it('names no node for events without one', () => {
    const line = JSON.parse(traceLine(entryWith({ ...entry, node: 0, other: 0, what: 'heal' }), nameOf, () => 'told'));
    expect(line).not.toHaveProperty('node');
    expect(line).not.toHaveProperty('other');
  });

  it('shows bytes as text or hex, and shortens long ones', () => {
    expect(detailOf({ bytes: new TextEncoder().encode('c1-1 hello') })).toEqual({ bytes: 'c1-1 hello' });
    expect(detailOf({ bytes: new Uint8Array([0, 255]) })).toEqual({ bytes: '0x00ff' });
    expect(detailOf(new Uint8Array(1_000).fill(0x61))).toBe(`${'a'.repeat(256)}… (1000 bytes)`);
  });

  it('shows the same bytes in the same way, despite a limited cache', () => {
    const all = Array.from({ length: 2_500 }, (_, nth) => new TextEncoder().encode(`c${nth}-1`));
    const shown = all.map((_, nth) => `c${nth}-1`);
    expect([detailOf(all), detailOf(all)]).toEqual([shown, shown]);
  });

  it('leaves out missing arguments of an observation', () => {
    expect(detailOf(['general', 'c1-1', undefined])).toEqual(['general', 'c1-1']);
  });

  it('keeps the index of items after an undefined one', () => {
    expect(detailOf({ votes: [undefined, 2, undefined, 4] })).toEqual({ votes: [null, 2, null, 4] });
  });

  it('shows values that JSON lacks', () => {
    expect(detailOf([10n, Number.POSITIVE_INFINITY, 1])).toEqual(['10n', 'Infinity', 1]);
  });

  it('ends with the verdict and the digest', () => {
    expect(JSON.parse(traceEndLine(resultWith()))).toEqual({
      format: 'tutti-trace-end',
      verdict: 'passed',
      digest: '9f31c2d40b77aa01',
      events: 81_234,
    });
  });
});
