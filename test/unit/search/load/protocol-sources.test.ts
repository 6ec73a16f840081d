import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineProtocol, type Message } from '../../../../src/contract/index.ts';
import { runCase, traceOf } from '../../../../src/run/index.ts';
import { codeFrameOf } from '../../../../src/run/trace.ts';
import { type ChosenProtocol, chooseProtocol, prepare } from '../../../../src/search/load/prepare.ts';
import { statedOptions } from '../../../support/run-options.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const source = `import { defineProtocol, type Message, withStableStorage } from 'tutti/contract';
interface Data {
  kind: 'data';
  message: Message;
}
export default defineProtocol<Data>({
  name: 'store-and-send',
  peer: (host) => withStableStorage(host, 0, (storage) => ({
    broadcast(message: Message): void {
      storage.store(1, () => {
        for (const peer of host.peers) host.send(peer, { kind: 'data', message });
      });
    },
    receive: (_from, { message }) => host.deliver(message),
  })),
});`;

function optionsOf(chosen: ChosenProtocol) {
  const text = `{ protocol: ${chosen.protocol.name}, workload: { broadcasts: 1 } }`;
  const prepared = prepare({ file: 'inline.yaml', text }, chosen);
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  return statedOptions(prepared);
}

function load(text = source) {
  const file = join(temporaryFolder({ 'protocol.ts': text }), 'protocol.ts');
  return { file, options: optionsOf(chooseProtocol(file)) };
}

/** The text of the line of each kind of entry that has one. */
function linesOf(options: ReturnType<typeof optionsOf>): Record<string, string | undefined> {
  const recorded = runCase({ ...options, keepsTrace: true, describes: true }, 'unjudged').details;
  expect(recorded.digest).toBe(runCase(options, 'unjudged').details.digest);
  const lines = traceOf(recorded).entries.flatMap(({ what, name, source }) => {
    const text = source && readFileSync(source.file, 'utf8').split('\n')[source.line - 1];
    return text === undefined ? [] : [[name ?? what, text.trim()]];
  });
  return Object.fromEntries(lines);
}

it('a send, a store and a delivery have their lines in TypeScript', () => {
  expect(linesOf(load().options)).toMatchObject({
    write: 'storage.store(1, () => {',
    send: "for (const peer of host.peers) host.send(peer, { kind: 'data', message });",
    delivered: 'receive: (_from, { message }) => host.deliver(message),',
  });
});

it('a wrapper of the host leaves the lines to its callers', () => {
  const wrapper = `const wrap = (host, start) => start({
    ...host,
    send: (to, packet) => host.send(to, packet),
    deliver: (message) => host.deliver(message),
    disk: { ...host.disk, write: (...values) => host.disk.write(...values) },
  });`;
  const wrapped = source.replace('peer: (host) =>', 'peer: (own) => wrap(own, (host) =>').replace('})),', '}))),');
  expect(linesOf(load(`${wrapped}\n${wrapper}`).options)).toEqual({
    ...linesOf(load().options),
    list: expect.stringContaining('withStableStorage('),
  });
});

it('a file that was edited after it was loaded gives no line', () => {
  const { file, options } = load();
  writeFileSync(file, `\n${source}`);
  expect(linesOf(options)).toEqual({});
});

it('a protocol in a test has its own lines, and never that of the call of tutti', () => {
  const protocol = defineProtocol<{ kind: 'data'; message: Message }>({
    name: 'to-oneself',
    peer: (host) => ({
      broadcast: (message) => host.send(host.id, { kind: 'data', message }),
      receive: () => undefined,
    }),
  });
  expect(linesOf(optionsOf({ protocolSpecifier: protocol.name, protocol, contractViolations: [] }))).toEqual({
    send: "broadcast: (message) => host.send(host.id, { kind: 'data', message }),",
  });
});

it('a shipped protocol has no lines', () => {
  expect(linesOf(optionsOf(chooseProtocol('best-effort')))).toEqual({});
});

it('a code frame has one line before and after, without secrets', () => {
  const { options } = load();
  const trace = traceOf(runCase({ ...options, keepsTrace: true }, 'unjudged').details);
  const text = "one\r\nconst url = 'redis://app:hunter2@db';\r\nconnect(url);\r\n";
  const secrets = { values: [], messageIds: new Set<string>() };
  expect(
    codeFrameOf({ ...trace, secrets, sources: { textOf: () => text } }, { file: 'app.js', line: 3 })?.lines,
  ).toEqual([
    { line: 2, text: "const url = 'redis://app:*******@db';" },
    { line: 3, text: 'connect(url);' },
  ]);
});
