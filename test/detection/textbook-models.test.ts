/** The results of the literature that `npm test` leaves out. */
import { counterexamples, theorems } from '../support/textbook.ts';
import { firstCounterexamples, testCounterexamples, testTheorems } from '../support/textbook-suite.ts';

testTheorems(theorems);
testCounterexamples(counterexamples.filter((row) => !firstCounterexamples.includes(row)));
