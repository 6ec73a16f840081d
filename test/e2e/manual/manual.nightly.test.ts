import { slowPages } from '../../support/manual.ts';
import { asUserProject, describeTranscripts } from '../../support/transcripts.ts';

describeTranscripts(slowPages, asUserProject);
