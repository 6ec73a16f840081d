import { slowPages } from '../../support/manual.ts';
import { inRotation } from '../../support/rotation.ts';
import { asUserProject, describeTranscripts } from '../../support/transcripts.ts';

describeTranscripts(inRotation(4, slowPages), asUserProject);
