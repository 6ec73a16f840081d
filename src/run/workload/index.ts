/** The workload: the operations that simulated users perform. */
export { planWorkload } from './operations.ts';
