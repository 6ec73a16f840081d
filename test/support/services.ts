import { readdirSync } from 'node:fs';

/** Services as their users write them, with packages of the registry: each with its scenario. */
export const services = readdirSync('test/fixtures/services', { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => [name, `test/fixtures/services/${name}/chat.yaml`] as const);
