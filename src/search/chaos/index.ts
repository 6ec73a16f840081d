/**
 * Generates a random scenario from a seed, for the scenario key `chaos`. A *round* is a block of consecutive seeds that
 * covers all classes of faults.
 */
export { allowedClassesOfSeed, classesOfSeed, classOfFault, seedsPerRound, singleClassSeeds } from './classes.ts';
export { drawScenario } from './draw-scenario.ts';
