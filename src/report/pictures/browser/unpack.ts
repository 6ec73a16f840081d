/** Decodes the data embedded in a report, which is gzipped JSON in base64. */
export function unpack<Data>(base64: string): Promise<Data> {
  const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).json();
}
