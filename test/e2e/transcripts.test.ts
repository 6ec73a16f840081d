import { describeTranscripts, filesIn, withShippedScenarios } from '../support/transcripts.ts';

describeTranscripts(filesIn('test/e2e/transcripts', '.txt'), withShippedScenarios);
