import { appendFileSync, writeFileSync } from 'node:fs';
import { it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { chatsOfTrace } from '../../../../src/report/pictures/chats/of-trace.ts';
import { recordDiagram } from '../../../../src/report/pictures/record.ts';
import { runWithDetails, traceOf } from '../../../../src/run/index.ts';
import { caseOfSeed } from '../../../../src/search/load/generated.ts';
const P='scenarios/protocols/';
writeFileSync('/tmp/finding-s/survey.txt','');
it.each([['contrasts/newsfeed'],['contrasts/chat-server-forgets'],['contrasts/lying-sync'],['chat-server','ack-before-sync'],['channel-servers/channel-crash','broadcast-then-store'],['channel-servers/lost-publish','no-polling'],['channel-servers/database-power-loss','asynchronous-commit'],['clients/reconnects','resume-from-newest'],['clients/reconnects','new-id-on-resend'],['clients/reconnects','fetch-before-subscribe']] as string[][])('%s %s', (f, mutant) => {
  const prepared = prepareScenario(P+f+'.yaml', {mutant});
  const options = {system: prepared, case: caseOfSeed(prepared, '1')};
  const {result, details} = runWithDetails(options, {keepsTrace:true});
  for (const x of result.findings.slice(0,5)) {
    const c = chatsOfTrace(traceOf(details), x, result.events);
    appendFileSync('/tmp/finding-s/survey.txt', `\n${f} ${x.kind}/${x.check}: ${x.description}\n` + (c?.chats.map(w => `   ${w.client}${w.isRead?' reads':''} {${w.problem??''}} ` + w.bubbles.map(b => b.mark?`[${b.id} ${b.mark}]`: b.kind==='delivered'?b.id+(b.facts?'*':''):`(${b.id||b.text})`).join(' ')).join('\n') ?? '   none'));
  }
  if (result.findings.length) recordDiagram(options, {rows:100,nodes:40,payloadLength:0});
});
