/** Checks the `model` and the `guarantees` of a protocol, by the rules for the same keys of a scenario. */
import type { z } from 'zod';
import { findContradiction, type Protocol } from '../../contract/index.ts';
import { guaranteesSchema } from '../../scenario/guarantees.ts';
import { needsCount } from '../../scenario/lost-servers.ts';
import { findModelContradiction, modelSchema } from '../../scenario/model.ts';
import { issueDetails } from '../../scenario/values/fields.ts';
import { formatHistory } from '../../scenario/values/history.ts';
import { didYouMean } from '../../scenario/values/wording.ts';

/** An error in a protocol's definition. `keys` is the property path from the protocol object to the invalid value. */
export interface ProtocolIssue {
  readonly problem: string;
  readonly remedy?: string | undefined;
  readonly keys: readonly string[];
}

export function findIssueOfClaims({ model = {}, guarantees = {} }: Protocol): ProtocolIssue | undefined {
  const asWritten = { ...guarantees, history: guarantees.history && formatHistory(guarantees.history) };
  const wrongValue = schemaIssue('model', modelSchema, model) ?? schemaIssue('guarantees', guaranteesSchema, asWritten);
  if (wrongValue !== undefined) return wrongValue;
  if (typeof model.lost === 'object') return { keys: ['model', 'lost'], ...needsCount };
  const ofModel = findModelContradiction(model);
  if (ofModel !== undefined) return { keys: ['model', ofModel.key], problem: ofModel.reason, remedy: ofModel.remedy };
  const ofGuarantees = findContradiction(guarantees);
  if (ofGuarantees === undefined) return undefined;
  const { key, reason } = ofGuarantees;
  return { keys: ['guarantees', key], problem: reason, remedy: `remove \`${key}\`` };
}

function schemaIssue(member: string, schema: z.ZodType, value: unknown): ProtocolIssue | undefined {
  const [issue] = schema.safeParse(value, { jitless: true }).error?.issues ?? [];
  if (issue === undefined) return undefined;
  const { remedy, unknownKeys: [unknownKey] = [] } = issueDetails(issue);
  if (unknownKey === undefined) {
    const keys = [member, String(issue.path[0])];
    return { keys, problem: `\`${keys.join('.')}\`: ${issue.message}`, remedy };
  }
  // For an unknown key, the schema's error message is the list of allowed keys.
  const problem = `unknown key "${unknownKey}" in \`${member}\`${didYouMean(unknownKey, issue.message.split(', '))}`;
  return { keys: [member, unknownKey], problem, remedy: `keys here are ${issue.message}` };
}
