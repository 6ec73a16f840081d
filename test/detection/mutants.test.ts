import { isInSample, testMutants } from '../support/mutant-suite.ts';
import { mutants } from '../support/mutants.ts';

testMutants(mutants.filter((mutant) => !isInSample(mutant)));
