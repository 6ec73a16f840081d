/** The workload: the operations that simulated users perform. */
export { messageBody } from './body.ts';
export { planWorkload } from './plan.ts';
