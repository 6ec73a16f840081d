import { describeTranscripts, filesIn } from '../support/transcripts.ts';

describeTranscripts(['README.md', ...filesIn('scenarios', 'README.md'), ...filesIn('src', 'README.md')]);
