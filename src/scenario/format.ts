/** Writes the data of a scenario as YAML for a user to edit. */
import { Document, visit } from 'yaml';

/** Formats a scenario as YAML, with one line for each operation and each fault, and no trailing newline. */
export function formatScenario(data: unknown): string {
  const document = new Document(data, { aliasDuplicateObjects: false });
  visit(document, {
    Map(_key, node, path) {
      node.flow = path.length > 3 && !path.some((parent) => 'key' in parent && String(parent.key) === 'programs');
    },
  });
  return document.toString({ lineWidth: 0 }).trimEnd();
}
