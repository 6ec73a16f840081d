/** How to find out what programs have kept. tutti cannot parse their files. */
import type { Message, NodeId } from '../contract/index.ts';
import type { ReadBack } from '../simulator/index.ts';
import type { ProgramNode } from './diagnosis.ts';

export function programReadBack(nodes: readonly ProgramNode[], finalReaders: readonly NodeId[]): ReadBack {
  return {
    /** Prefers a program whose other copies have delivered messages. */
    finalReaders() {
      const receiving = nodes.find(({ status }) => status.deliveredIds.size > 0)?.status.name;
      const isPreferred = ({ status }: ProgramNode) => Number(status.name === receiving);
      return nodes
        .filter(({ id }) => finalReaders.includes(id))
        .sort((one, other) => isPreferred(other) - isPreferred(one))
        .map(({ id, status }) => ({ node: id, deliveredIds: status.deliveredIds }));
    },
    searchFiles: findPlainText,
  };
}

function findPlainText(files: Iterable<Uint8Array>, messages: readonly Message[]): readonly Message[] {
  const decoder = new TextDecoder();
  const contents = Array.from(files, (bytes) => decoder.decode(bytes));
  return messages.filter(({ bytes }) => {
    const text = decoder.decode(bytes);
    return contents.some((content) => content.includes(text));
  });
}
