export function nodeModuleOf(specifier: string, importer: string): unknown {
  throw new Error(`${importer} imports ${specifier}, which a browser lacks`);
}
