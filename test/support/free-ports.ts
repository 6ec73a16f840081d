import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { localPortCount } from '../../src/cluster/local.ts';

/** Consecutive free ports below the ephemeral range, so that no other socket gets the port of a killed server. */
export async function freePorts(count = localPortCount): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let port = randomInt(10_000, 30_000); ports.length < count; port++) {
    if (port === 32_768) throw new Error(`cannot listen on ${count} ports below ${port}`);
    const isFree = await new Promise((resolve) => {
      const server = createServer().on('error', () => resolve(false));
      server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
    });
    if (isFree) ports.push(port);
    else ports.length = 0;
  }
  return ports;
}
