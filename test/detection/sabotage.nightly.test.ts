import { inRotation } from '../support/rotation.ts';
import { sabotages, testSabotages } from '../support/sabotage-suite.ts';

const others = sabotages.filter(({ isInSample }) => !isInSample);

testSabotages(inRotation(6, others));
