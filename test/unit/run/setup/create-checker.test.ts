import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Checker } from '../../../../src/checker/index.ts';
import { execute } from '../../../../src/run/execution.ts';
import { SafeDiskReader } from '../../../../src/run/setup/disk-readers.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { statedOptions } from '../../../support/run-options.ts';

describe('the checker of a run', () => {
  it('is told about a sync after the disk reader has every change of it', () => {
    /** The node of each sync, and the reader of each change. */
    const calls: (number | SafeDiskReader)[] = [];
    const settings = 'settings: { segmentBytes: 1024, snapshotBytes: 1024 }';
    const synced = vi.spyOn(Checker.prototype, 'synced').mockImplementation((node) => calls.push(node));
    onTestFinished(() => synced.mockRestore());
    for (const method of ['changed', 'removed'] as const) {
      const spy = vi.spyOn(SafeDiskReader.prototype, method).mockImplementation(function (this: SafeDiskReader) {
        calls.push(this);
      });
      onTestFinished(() => spy.mockRestore());
    }
    const options = inlineScenario(
      `protocol: raft-chat, topology: { replicas: 1, clients: 2 }, workload: { broadcasts: 30 }, ${settings}`,
    );
    const { checker } = execute(statedOptions(options));
    // The check at the end of the run fills new readers, which belong to no node.
    const heard = calls.flatMap((call) => {
      if (typeof call === 'number') return `asked ${call}`;
      const node = checker.cluster?.facts.nodes.find((each) => each?.disk === call);
      return node === undefined ? [] : `told ${node.id}`;
    });
    expect(heard.filter((what) => what === 'told 1').length).toBeGreaterThan(20);
    const unasked = heard.filter(
      (what, at) => what.startsWith('told') && heard[at + 1]?.split(' ')[1] !== what.split(' ')[1],
    );
    expect(unasked).toEqual([]);
    expect(heard.at(-1)).toMatch(/^asked/);
  });
});
