/** Generates a random scenario from a seed, for the scenario key `chaos`. */
export { allowedClassesOfSeed, classesOfSeed, seedsPerRound, singleClassSeeds } from './classes.ts';
export { classesForSeeds, drawScenario } from './draw-scenario.ts';
