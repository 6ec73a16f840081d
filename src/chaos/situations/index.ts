/** All kinds of situations, by family. The order within a family is that of the plan. */
import { clientSituations, reconnects } from './clients.ts';
import { allCrash, clusterSituations } from './clusters.ts';
import { crowdSituations } from './crowd.ts';
import type { SituationKind } from './define.ts';
import { linkSituations } from './links.ts';
import { serverSituations } from './servers.ts';
import { stepSituations } from './steps.ts';
import { largeMessages, singleMessages, trafficSituations } from './traffic.ts';

export const families: readonly (readonly SituationKind[])[] = [
  trafficSituations,
  clientSituations,
  serverSituations,
  linkSituations,
  clusterSituations,
  stepSituations,
  crowdSituations,
];

/** The first run, which measures the profile. A service may hang on a large message, so that comes last. */
export const profilingKinds: readonly SituationKind[] = [singleMessages, reconnects, allCrash, largeMessages];
