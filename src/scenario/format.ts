/** Writes the data of a scenario as YAML for a user to edit. */
import { Document, visit } from 'yaml';

/** Each operation and each fault has one line. Without a final line end. */
export function formatScenario(data: unknown): string {
  const document = new Document(data, { aliasDuplicateObjects: false });
  visit(document, {
    Map(_key, node, path) {
      node.flow = path.length > 3 && !path.some((parent) => 'key' in parent && String(parent.key) === 'programs');
    },
  });
  return document.toString({ lineWidth: 0 }).trimEnd();
}
