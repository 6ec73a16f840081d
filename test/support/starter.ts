/** The example that `tutti init` writes, after the fix that the manual describes. */
import { protocolTemplate, scenarioTemplate } from '../../src/cli/commands/init.ts';

export const fixedStarter = {
  'echo-room.ts': protocolTemplate.replace(/( +const position .*\n)( +await .*\n)/, '$2$1'),
  'tutti.yaml': scenarioTemplate,
};
