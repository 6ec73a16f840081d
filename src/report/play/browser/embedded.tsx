/** Shows a part that `play` shares with the static report. `Markup` has escaped all text of the run. */
import type { Markup } from '../../pictures/markup.ts';

interface EmbeddedProps {
  readonly content: Markup;
  readonly class?: string;
  readonly style?: Readonly<Record<string, string>>;
  readonly 'aria-live'?: 'polite';
  onClick?(event: MouseEvent): void;
}

export function Embedded({ content, ...attributes }: EmbeddedProps) {
  return <div {...attributes} dangerouslySetInnerHTML={{ __html: content.text }} />;
}
