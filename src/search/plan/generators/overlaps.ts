/** Writes two faults that overlap. The second begins while the first is active, and ends after it. */
import type { Context, Injection } from './define.ts';

const burstLeadUs = 1_000;

/** One of the two faults is a condition, and the other is an event. */
export function writeOverlap(context: Context, first: Injection, second: Injection): void {
  const { script, parameters, system } = context;
  script.talk(system.fewTalkers);
  if (first.cause.role === 'event') writeRecoveryInCondition(context, first, second);
  else writeEventInCondition(context, first, second);
  // Send a burst of messages just as the lasting fault ends.
  const burst = { count: parameters.count, everyTrips: 0.7 };
  script.later(-Math.min(script.now.atUs, burstLeadUs), () => script.send(system.fewTalkers, burst));
}

/**
 * Injects a one-time fault (`event`), such as a crash, and then a lasting fault (`condition`). The nodes that were hit
 * first must thus catch up while the lasting fault is active. Advances the script's time to the end of the lasting
 * fault.
 */
function writeRecoveryInCondition(context: Context, event: Injection, condition: Injection): void {
  const { script, parameters, system } = context;
  const { count, shortUs } = parameters;
  // Keep the outage shorter than typical timers (such as 1 s) that clean up after a missing node.
  const outageUs = 0.6 * Math.min(event.cause.lengthUs(parameters), parameters.outageUs);
  event.cause.begin(context, event.subject, outageUs);
  if (outageUs > 0) script.later(outageUs / 10, () => script.spread(system.fewTalkers, 2, outageUs / 5));
  script.wait(0.7 * outageUs);
  const restOfEventUs = script.restUs;
  const lengthUs = restOfEventUs + shortUs;
  condition.cause.begin(context, condition.subject, lengthUs);
  // If several nodes are down, they return one after another. Send messages between their returns.
  if (restOfEventUs > 0) script.spread(system.fewTalkers, count + 1, 1.05 * restOfEventUs);
  script.later(restOfEventUs + shortUs / 100, () => script.spread(system.fewTalkers, count, shortUs));
  script.wait(lengthUs);
}

/**
 * Injects a one-time fault (`event`), such as a crash, while a lasting fault (`condition`) has made work queue up.
 * Advances the script's time to the end of the lasting fault.
 */
function writeEventInCondition(context: Context, condition: Injection, event: Injection): void {
  const { script, parameters, system } = context;
  const { count, shortUs } = parameters;
  const start = script.now;
  const outageUs = Math.min(event.cause.lengthUs(parameters), parameters.outageUs);
  script.wait(shortUs / 100);
  script.send(system.talkers, { count });
  script.spread(system.fewTalkers, count, shortUs);
  script.wait(shortUs);
  const tripEarlier = { ...script.now, trips: Math.max(0, script.now.trips - 1) };
  script.at(tripEarlier, () => script.send(system.fewTalkers, { count, everyTrips: 0.7 }));
  event.cause.begin(context, event.subject, outageUs);
  if (outageUs > 0) script.wait(outageUs / 2);
  else {
    script.wait(script.restUs);
    script.send(system.fewTalkers);
    script.wait(parameters.outageUs);
  }
  const lengthUs = script.now.atUs - start.atUs;
  script.at(start, () => condition.cause.begin(context, condition.subject, lengthUs));
}
