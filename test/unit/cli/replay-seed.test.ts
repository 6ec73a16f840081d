import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type ReplayRequest, replayFailure } from '../../../src/cli/commands/replay.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scenario = `
protocol: chat-server
topology: { clients: 2, rooms: [general] }
operations:
  - { at: 500ms, client: c1, broadcast: general }
  - { at: 1s, client: c1, broadcast: general }
  - { at: 2s, client: c1, broadcast: general }
  - { at: 5s, client: c1, broadcast: general }
faults:
  - { at: 1500ms, disconnect: c2, for: 1s }
`;

async function replayed(request: (folder: string) => ReplayRequest = () => ({})) {
  const folder = temporaryFolder({ 'aimed.yaml': scenario });
  const { terminal, printed } = fakeTerminal();
  const code = await replayFailure(join(folder, 'aimed.yaml'), request(folder), terminal);
  return { code, folder, text: printed.join('\n') };
}

describe('the replay of a scenario that passes', () => {
  it('shows the fault, and only the messages next to it', async () => {
    const { code, text } = await replayed();
    expect(code).toBe(0);
    expect(text).toMatch(/c2 +delivers c1-s2.*! 1\.500000s .* c2 +goes offline.*c2 +delivers c1-s3/s);
    expect(text).not.toMatch(/c1-s[14]/);
  });

  it('lists the events of a message, also as JSON', async () => {
    expect((await replayed(() => ({ follow: 'c1-s4' }))).text).toMatch(/5\.000000s .* c1 is asked to broadcast c1-s4/);
    const report = JSON.parse((await replayed(() => ({ json: true }))).text);
    expect(report).toMatchObject({ verdict: 'passed', exitCode: 0 });
    expect(report.timeline).toContainEqual(expect.objectContaining({ mark: 'fault', atUs: 1_500_000 }));
  });

  it('writes a trace and a page', async () => {
    const { folder } = await replayed((at) => ({ trace: join(at, 'run.jsonl'), html: join(at, 'run.html') }));
    expect(readFileSync(join(folder, 'run.jsonl'), 'utf8')).toContain('c1-s3');
    expect(readFileSync(join(folder, 'run.html'), 'utf8')).toContain('<html');
  });

  it('runs with the values of --set', async () => {
    const { text } = await replayed(() => ({ set: ['faults=[{ at: 3s, disconnect: c2, for: 1s }]'], json: true }));
    expect(JSON.parse(text).timeline).toContainEqual(expect.objectContaining({ mark: 'fault', atUs: 3_000_000 }));
  });
});
