/** Injects the faults of a scenario. Each of its rules starts faults at given times, or after an event of the run. */
export { catalogue, faultCounterNames, randomFaultRates } from './catalogue.ts';
export { EventNames, needsEvents } from './events.ts';
export type { SimulatorControl } from './kinds/context.ts';
export { type InjectedFault, Nemesis, ruleLabels, ScheduledFaults } from './nemesis.ts';
