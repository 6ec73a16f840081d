/** Large scenarios by the build: they get more heap than Node gives by default, and end as others do. */
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type CommandOptions, type CommandResult, startTutti, tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const large = `
summary: A few words.
large: true
protocol: chat-server
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
`;

/** A preload that prints the options of each process. A protocol cannot see them. */
const telling = `
import { isMainThread } from 'node:worker_threads';
if (isMainThread) console.error('Node', process.execArgv.join(' '));
`;

const running = `
import { relay } from '${resolve('test/support/fixtures/protocols/relay.ts')}';
export default relay('running', () => console.log('running'));
`;

/** Runs `large.yaml`. */
function run(folder: string, words: readonly string[], watching?: CommandOptions): Promise<CommandResult> {
  return tutti(folder, ['run', 'large.yaml', ...words], watching);
}

describe('a large scenario', () => {
  it('gets more heap, unless the user sets a limit', async () => {
    const folder = temporaryFolder({ 'large.yaml': large, 'telling.mjs': telling });
    const told = (options = '') => ({ environment: { NODE_OPTIONS: `--import ./telling.mjs ${options}` } });
    const { code, out, err } = await run(folder, ['--json', '--set', 'expect=stuck'], told());
    expect(err).toMatch(/^Node \nNode --max-old-space-size=\d+\b.*--max-semi-space-size.*\n$/);
    // It ends as any other whose expected finding is missing.
    expect([code, JSON.parse(out).exitCode]).toEqual([3, 3]);
    expect((await run(folder, [], told('--max-old-space-size=1000'))).err).toBe('Node \n');
    expect((await run(folder, ['--set', 'large=false'], told())).err).toBe('Node \n');
  });

  it('can be interrupted through its first process', async () => {
    const long = large.replace('broadcasts: 4', 'broadcasts: 100000');
    const folder = temporaryFolder({ 'large.yaml': long, 'running.ts': running });
    const interruptAt = () => command.err().includes('running');
    const command = startTutti(folder, ['run', 'large.yaml', '--protocol', './running.ts'], { interruptAt });
    const { code, out } = await command.ended;
    expect(code).toBe(130);
    expect(out).toMatch(/^\? large is inconclusive: interrupted, .*\n$/);
  });
});
