import { sabotages, testSabotages } from '../support/sabotage-suite.ts';

testSabotages(sabotages.filter(({ isInSample }) => !isInSample));
