import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Failure, replay, simulate } from '../../../src/api/index.ts';
import { causesOf } from '../../support/results.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

/** One client, which is its own service. */
function runClient(command: string, files: Readonly<Record<string, string>>) {
  const scenario = {
    summary: 'A client talks to itself.',
    programs: { client: { exec: command, role: 'client' } },
    topology: { rooms: ['general'] },
    workload: { broadcasts: 3, every: '10ms' },
  };
  return simulate(join(temporaryFolder({ ...files, 'tutti.yaml': JSON.stringify(scenario) }), 'tutti.yaml'));
}

const runScript = (script: string) => runClient('sh client.sh', { 'client.sh': `exec >/dev/tutti\n${script}` });
const assertion = `printf '{"type": "unreach'; echo 'able", "description": "no stock"}'`;

describeLinux('/dev/tutti', ['node'], () => {
  it('carries the requests and reports of tutti/user', () => {
    const source = `import { sometimes, user } from 'tutti/user';
      let id = 0n;
      user.on('broadcast', ({ room, text }) => {
        sometimes('asked');
        user.acknowledged(text);
        user.delivered(room, text, ++id);
        user.delivered(room, text, id);
      });`;
    const { findings } = runClient('node client.mjs', { 'client.mjs': source });
    expect(causesOf(findings)).toMatchObject([{ kind: 'duplicated', messageId: 'c1-1' }]);
  });

  it('takes a report in parts, just before the process dies', () => {
    expect(runScript(`${assertion}; kill -9 $$`).findings[0]?.description).toContain('no stock');
  });

  it.each([
    ['hello', 'expected one line of JSON'],
    ['{"type": "delivered", "text": "x"}', 'room: '],
    ['{"type": "listens", "kind": "brodcast"}', 'kind: '],
  ])('rejects %s', (line, mistake) => {
    const message = `program client: c1 writes ${line} to /dev/tutti, which is not a valid report: ${mistake}`;
    expect(() => runScript(`echo '${line}'`)).toThrow(message);
  });

  it('accepts each report of the manual', () => {
    const lines = readFileSync('scenarios/clients/README.md', 'utf8').match(/\{"type".*?\}/g) ?? [];
    const { findings } = runScript(lines.map((line) => `echo '${line}'\n`).join(''));
    const descriptions = findings.map(({ description }) => description).join('\n');
    expect(descriptions).toContain('the stock is negative');
    expect(descriptions).not.toContain('not a valid report');
  });
});

/** The scenario lies outside the project, so it must be named. */
const replayOwn = (failure: Failure) => replay(failure, { scenario: failure.scenario });

describeLinux('a failure file', [], () => {
  it('notices another build of a binary, and then compares only the finding', () => {
    const failure = runScript(assertion).failure()!;
    expect(failure.binaries).toEqual({ sh: expect.stringMatching(/^[0-9a-f]{16}$/) });
    expect(replayOwn(failure)).toMatchObject({ answer: 'occurs', changes: { changed: 'nothing' } });
    expect(replayOwn({ ...failure, digest: '0'.repeat(16), binaries: { sh: '0' } })).toMatchObject({
      answer: 'occurs',
      changes: { changed: 'environment', changedBinaries: [{ name: 'sh' }] },
    });
  });

  it('compares only the finding on another architecture, where no finding is no fix', () => {
    const elsewhere = { architecture: 'riscv64', binaries: { sh: '0' }, digest: '0'.repeat(16) };
    const failure = { ...runScript(assertion).failure()!, ...elsewhere };
    expect(replayOwn(failure)).toMatchObject({ answer: 'occurs', changes: { otherMachine: expect.anything() } });
    const unfound = { ...failure, finding: { ...failure.finding, key: { name: 'persisted/overwritten' } } };
    expect(replayOwn(unfound)).toMatchObject({
      answer: 'cannot-run',
      verdict: 'failed',
      changes: { changedBinaries: [] },
    });
    expect(replayOwn({ ...unfound, fingerprint: '' }).verdict).toBe('failed');
  });
});
