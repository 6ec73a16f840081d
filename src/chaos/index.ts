export { type ChaosSubject, drawScenario } from './scenario.ts';
