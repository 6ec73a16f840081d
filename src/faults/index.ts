/** Injects the faults of a scenario. Each of its rules starts faults at given times, or after an event of the run. */
export { catalogue, classOfFault, faultCounterNames, randomFaultRates, usageOf } from './catalogue.ts';
export { EventNames, needsEvents } from './events.ts';
export type { SimulatorControl } from './kinds/control.ts';
export { longestFaultUs } from './kinds/index.ts';
export { type InjectedFault, Nemesis, ruleIdsOf, ScheduledFaults } from './nemesis.ts';
