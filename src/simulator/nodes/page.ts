/** A look into the browser of a client that calls `definePage`. Each call changes the run from then on. */
import type { MessageId } from '../../contract/index.ts';

export interface PageControl {
  /** No packet reaches the machine from now on, and the page's scripts stop. `onScreen` is called once. */
  capture(wanted: readonly WantedMessage[], onScreen: (screen: Screen) => void): void;
  /** The current process records for Playwright's viewer. Each browser gives one zip when it quits or the trace ends. */
  startTrace(onZip: (zip: Uint8Array) => void): void;
  /** `onEnd` is called once, after the last zip, or with the reason why that is missing. */
  endTrace(onEnd: (problem: string | undefined) => void): void;
}

export interface WantedMessage {
  readonly id: MessageId;
  /** The messages that belong above it. */
  readonly older: readonly MessageId[];
}

export interface Screen {
  /** As base64. Undefined if there is nothing to see. */
  readonly png?: string | undefined;
  /** An unusual state, such as `the tab is hidden`. Always set without `png`. */
  readonly remark?: string | undefined;
  /** One for each wanted message, if the page could be searched. */
  readonly sightings: readonly Sighting[];
}

export interface Sighting {
  readonly id: MessageId;
  /** The elements that show the message. One that is out of view has no height. */
  readonly elements: readonly (Box & { readonly isPending: boolean })[];
  /** Without elements: the line at which the message belongs, if the list reaches back to that. */
  readonly gap?: Box | undefined;
  /** Without elements: a selector of another element that has the message's text. */
  readonly elsewhere?: string | undefined;
}

/** In pixels of the picture. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}
