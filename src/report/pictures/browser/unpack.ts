/** Decodes the data embedded in a report, which is gzipped JSON in base64. */
export async function unpackData<Data>(
  base64: string,
  reviver?: (key: string, value: unknown) => unknown,
): Promise<Data> {
  const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(stream).text(), reviver);
}
