/** Runs one module in real Node and as a protocol. Its default export gets a function for its result. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const start = 'setTimeout(() => main((result) => console.log(JSON.stringify(result))))';

const protocol = `import { defineProtocol } from 'tutti/contract';
import main from './main.mjs';
export default defineProtocol({
  name: 'compared',
  model: { links: 'reliable', failures: 'none' },
  guarantees: { order: 'none', persisted: false },
  peer(host) {
    ${start};
    return { broadcast: host.deliver, receive() {} };
  },
});`;

export function resultsOf(main: string): { readonly real: unknown; readonly simulated: unknown } {
  const real = `import main from './main.mjs'; ${start};`;
  const folder = temporaryFolder({ 'main.mjs': main, 'real.mjs': real, 'protocol.mjs': protocol });
  const env = { TZ: 'UTC', LANG: 'en_US.UTF-8' };
  const printed = execFileSync(process.execPath, ['real.mjs'], { cwd: folder, env, encoding: 'utf8' });
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  try {
    const scenario = { topology: { clients: 1, rooms: 1 }, workload: { broadcasts: 1, from: '60s' } } as const;
    expect(simulate(scenario, { protocol: join(folder, 'protocol.mjs') }).findings).toEqual([]);
    return { real: JSON.parse(printed), simulated: JSON.parse(log.mock.calls[0]?.[0] ?? 'null') };
  } finally {
    log.mockRestore();
  }
}
