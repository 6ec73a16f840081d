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

/** Tells on stderr what Node was started with, and is otherwise a protocol like any other. */
const telling = `
import { relay } from '${resolve('test/support/fixtures/protocols/relay.ts')}';
console.log('Node', process.execArgv.join(' '));
export default relay('telling');
`;

/** Runs `large.yaml`. */
function run(folder: string, words: readonly string[], watching?: CommandOptions): Promise<CommandResult> {
  return tutti(folder, ['run', 'large.yaml', ...words], watching);
}

describe('a large scenario', () => {
  it('gets more heap, unless the user sets a limit', async () => {
    const folder = temporaryFolder({ 'large.yaml': large, 'telling.ts': telling });
    const protocol = ['--protocol', './telling.ts'];
    // Planning loads the protocol, too.
    const { code, out, err } = await run(folder, [...protocol, '--json', '--set', 'expect=stuck']);
    expect(err).toMatch(/^Node \n(Node --max-old-space-size=\d+\b.*--max-semi-space-size.*\n)+$/);
    // It ends as any other whose expected finding is missing.
    expect([code, JSON.parse(out).exitCode]).toEqual([3, 3]);
    const environment = { NODE_OPTIONS: '--max-old-space-size=1000' };
    expect((await run(folder, protocol, { environment })).err).toMatch(/^(Node \n)+$/);
    expect((await run(folder, [...protocol, '--set', 'large=false'])).err).toMatch(/^(Node \n)+$/);
  });

  it('can be interrupted through its first process', async () => {
    const long = large.replace('broadcasts: 4', 'broadcasts: 100000');
    const running = telling.replace("relay('telling')", "relay('telling', () => console.log('running'))");
    const folder = temporaryFolder({ 'large.yaml': long, 'telling.ts': running });
    const interruptAt = () => command.err().includes('running');
    const command = startTutti(folder, ['run', 'large.yaml', '--protocol', './telling.ts'], { interruptAt });
    const { code, out } = await command.ended;
    expect(code).toBe(130);
    expect(out).toMatch(/^\? large is inconclusive: interrupted, .*\n$/);
  });
});
