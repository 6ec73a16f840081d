import { describeTranscripts, filesIn, withShippedScenarios } from '../../support/transcripts.ts';

describeTranscripts(filesIn('test/e2e/cli/transcripts', '.txt'), withShippedScenarios);
