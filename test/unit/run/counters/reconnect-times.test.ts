import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../src/contract/index.ts';
import { ReconnectTimes } from '../../../../src/run/counters/statistics.ts';

const [replica, gateway, client] = [1, 2, 3];

function scene() {
  let nowUs = 0;
  const returns = new ReconnectTimes(() => nowUs);
  const at = (us: number) => {
    nowUs = us;
    return returns;
  };
  const delivers = (us: number, position: number) =>
    at(us).delivered(client, 'general', position, makeMessage(`t${position}`, ''));
  at(0).booted(gateway);
  at(0).connected(client, gateway);
  for (const position of [1, 2, 3]) at(10 * position).applied(replica, 'general', position);
  delivers(40, 1);
  return { returns, at, delivers };
}

describe('the reconnect time of a client', () => {
  it('ends when it has delivered everything that was there when it reconnected', () => {
    const { returns, at, delivers } = scene();
    at(100).disconnected(client);
    at(300).connected(client, gateway);
    at(310).applied(replica, 'general', 4);
    delivers(320, 2);
    expect(returns.count).toBe(0);
    delivers(350, 3);
    expect([returns.count, returns.durationsUs.max]).toEqual([1, 250]);
    delivers(360, 4);
    expect(returns.count).toBe(1);
  });

  it('begins with the crash of its gateway, even if the client does not notice', () => {
    const { returns, at, delivers } = scene();
    at(100).crashed(gateway);
    delivers(110, 2);
    at(200).booted(gateway);
    delivers(400, 3);
    expect([returns.count, returns.durationsUs.max]).toEqual([1, 300]);
  });

  it('is not counted for clients that crashed meanwhile, or were never disconnected', () => {
    const { returns, at, delivers } = scene();
    delivers(50, 2);
    at(100).disconnected(client);
    at(110).crashed(client);
    at(120).connected(client, gateway);
    delivers(130, 3);
    expect(returns.count).toBe(0);
  });
});
