import { describeTranscripts, filesIn } from '../support/transcripts.ts';

describeTranscripts(filesIn('test/e2e/transcripts', '.txt'));
