import { existsSync, readFileSync } from 'node:fs';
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
    expect(text).toMatch(/c2 +delivers c1-2.*! 1\.500000s .* c2 +goes offline.*c2 +delivers c1-3/s);
    expect(text).not.toMatch(/c1-[14]/);
  });

  it('lists the events of a message, also as JSON', async () => {
    expect((await replayed(() => ({ follow: 'c1-4' }))).text).toMatch(/5\.000000s .* c1 is asked to broadcast c1-4/);
    const report = JSON.parse((await replayed(() => ({ json: true }))).text);
    expect(report).toMatchObject({ verdict: 'passed', exitCode: 0 });
    expect(report.timeline).toContainEqual(expect.objectContaining({ mark: 'fault', atUs: 1_500_000 }));
  });

  it('writes a trace and a page', async () => {
    const { folder } = await replayed((at) => ({ trace: join(at, 'run.jsonl'), html: join(at, 'run.html') }));
    expect(readFileSync(join(folder, 'run.jsonl'), 'utf8')).toContain('c1-3');
    expect(readFileSync(join(folder, 'run.html'), 'utf8')).toContain('<html');
  });

  it('begins and ends the trace with a line about the run', async () => {
    const { folder } = await replayed((at) => ({ trace: join(at, 'run.jsonl') }));
    const text = readFileSync(join(folder, 'run.jsonl'), 'utf8');
    const lines = text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    const nodes = ['chat1', 'c1', 'c2'];
    expect(lines[0]).toMatchObject({ format: 'tutti-trace', version: 1, scenario: 'aimed', nodes });
    expect(lines.at(-1)).toMatchObject({ format: 'tutti-trace-end', verdict: 'passed' });
    expect(lines.some(({ text }) => text === 'chat1 boots')).toBe(true);
  });

  it('has the same digest with and without a trace', async () => {
    const traced = await replayed((at) => ({ trace: join(at, 'run.jsonl'), json: true }));
    const plain = await replayed(() => ({ json: true }));
    expect(JSON.parse(traced.text).digest).toBe(JSON.parse(plain.text).digest);
  });

  it('refuses a trace that would overwrite its scenario, or cannot be opened', async () => {
    await expect(replayed((at) => ({ trace: join(at, 'aimed.yaml') }))).rejects.toThrow('is an input of this run');
    await expect(replayed(() => ({ trace: '/nowhere/x' }))).rejects.toThrow('/nowhere/x: cannot be written');
  });

  it.runIf(existsSync('/dev/full'))('reports a trace that a full disk has cut short', async () => {
    await expect(replayed(() => ({ trace: '/dev/full' }))).rejects.toThrow('cannot be written: the disk is full');
  });

  it('runs with the values of --set', async () => {
    const { text } = await replayed(() => ({ set: ['faults=[{ at: 3s, disconnect: c2, for: 1s }]'], json: true }));
    expect(JSON.parse(text).timeline).toContainEqual(expect.objectContaining({ mark: 'fault', atUs: 3_000_000 }));
  });
});
