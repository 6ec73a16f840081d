/**
 * Runs in each frame, before the page's own scripts, and reports the list that the user sees. It looks once for each
 * painted frame, because nobody sees the states between two. The build makes this file a script, which `tabs.ts`
 * injects.
 */

import type { ShownEntry, ViewportBox, WatchedWindow } from '../sightings.ts';

type PendingMark = string | false | ((element: Element) => unknown);

/** The id is near the start of a text, and each report has the whole list. */
const maxTextLength = 300;
const replacementCharacter = '\ufffd';
/** The scroll step is less than the container's height, so that a virtualized list renders each row in some step. */
const scrollStepOfBox = 0.8;
/** The selector of an element in an error message has at most this many elements, and this many classes for each. */
const maxSelectorParts = 3;

/** With `followsNewest`, the list scrolls to its bottom after each change, as for a user who follows the room. */
export default function watch(messages: string, pending: PendingMark, followsNewest: boolean): void {
  const page = window as unknown as WatchedWindow;
  let reported = JSON.stringify([[], false]);
  let isScheduled = false;
  let isFollowing = followsNewest;
  let isScrolling = false;
  let fields: readonly Element[] = [];

  const schedule = () => {
    if (!isScheduled) requestAnimationFrame(afterCallbacksOfPage);
    isScheduled = true;
  };
  const roots = observeRoots(schedule);
  const afterCallbacksOfPage = afterLayout(() => {
    isScheduled = false;
    const elements = visibleMatches(roots, messages);
    const entries = elements.map((element) => entryOf(element, pending));
    const scroller = scrollerOf(elements.at(-1));
    const overflows = scroller !== undefined;
    const current = JSON.stringify([entries, overflows]);
    const hasChanged = current !== reported;
    const isClosed = entries.length === 0 && !fields.every(isVisible);
    if (hasChanged || isClosed) void page.tuttiSees({ entries, overflows, change: isClosed ? 'closed' : 'list' });
    if (isClosed) fields = [];
    else if (entries.length > 0) fields = fieldsOfRoom(roots, fields);
    reported = current;
    isScrolling = isFollowing && (hasChanged || isScrolling) && scrollOneStep(scroller, 1);
    if (isScrolling) schedule();
  });

  page.tuttiLook = () => {
    reported = '';
    schedule();
  };
  page.tuttiScroll = (direction) => scrollOneStep(scrollerOf(visibleMatches(roots, messages).at(-1)), direction);
  page.tuttiJump = (end) => {
    const scroller = scrollerOf(visibleMatches(roots, messages).at(-1));
    isFollowing = end === 'bottom';
    scroller?.scrollBy({ top: isFollowing ? scroller.scrollHeight : -scroller.scrollHeight, behavior: 'instant' });
  };
  page.tuttiRows = (index) => {
    isFollowing = false;
    const elements = visibleMatches(roots, messages);
    for (const nth of index === undefined ? [] : [index - 1, index + 1, index])
      elements[nth]?.scrollIntoView({ block: 'nearest', behavior: 'instant' });
    return elements.map((element) => ({ ...entryOf(element, pending), box: boxInView(element) }));
  };
  page.tuttiMatches = (pattern) =>
    visibleMatches(roots, messages).filter((element) => new RegExp(pattern).test(textOf(element)));
  page.tuttiFind = (pattern) => findText(roots, new RegExp(pattern));
  // A style sheet or an animation can reveal an element without a mutation.
  for (const type of ['load', 'animationend', 'transitionend']) document.addEventListener(type, schedule, true);
  void page.tuttiSees({ entries: [], overflows: false, change: 'document' });
}

/** A page may change its DOM in a later callback of the same frame, so the function runs in the task after the paint. */
function afterLayout(run: () => void): () => void {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = run;
  return () => port2.postMessage(undefined);
}

/** Watches the document and its shadow roots for changes, and returns them. Later shadow roots are added to the set. */
function observeRoots(onChange: () => void): Set<Document | ShadowRoot> {
  const roots = new Set<Document | ShadowRoot>();
  const observer = new MutationObserver(onChange);
  const observe = <Root extends Document | ShadowRoot>(root: Root) => {
    roots.add(root);
    observer.observe(root, { subtree: true, childList: true, characterData: true, attributes: true });
    return root;
  };
  const { attachShadow } = Element.prototype;
  Element.prototype.attachShadow = function (options) {
    return observe(attachShadow.call(this, options));
  };
  observe(document);
  return roots;
}

/** In the order on the screen: a list may reverse its elements with CSS, or reuse them for other rows. */
function visibleMatches(roots: Iterable<Document | ShadowRoot>, selector: string): readonly Element[] {
  const elements = [...roots]
    .flatMap((root) => [...root.querySelectorAll(selector)])
    .filter((element) => isVisible(element) && !element.parentElement?.closest(selector));
  const rewinds = [...roots].flatMap((root) => root.getAnimations()).flatMap(seekToEnd);
  const rows = elements.map((element) => ({ element, top: element.getBoundingClientRect().top }));
  for (const rewind of rewinds) rewind();
  return rows.sort((one, other) => one.top - other.top).map(({ element }) => element);
}

/**
 * Returns the text fields that belong to the room, such as the composer. While the `known` fields stay visible, it adds
 * no others, so the field of a later dialog does not count.
 */
function fieldsOfRoom(roots: Iterable<Document | ShadowRoot>, known: readonly Element[]): readonly Element[] {
  if (known.length > 0 && known.every(isVisible)) return known;
  return [...roots]
    .flatMap((root) => [...root.querySelectorAll('input, textarea, [contenteditable]')])
    .filter(isVisible);
}

/**
 * Moves an animation to its end, because a row that slides in passes other rows, and only its final place counts.
 * Returns a function that moves the animation back.
 */
function seekToEnd(animation: Animation): (() => void) | [] {
  const { currentTime, playState, effect } = animation;
  const endMs = effect?.getComputedTiming().endTime;
  if (playState !== 'running' || typeof endMs !== 'number' || endMs === Infinity) return [];
  // The end itself would finish the animation.
  animation.currentTime = endMs - 1;
  return () => {
    animation.currentTime = currentTime;
  };
}

function isVisible(element: Element): boolean {
  return element.checkVisibility({ visibilityProperty: true });
}

function entryOf(element: Element, mark: PendingMark): ShownEntry {
  const whole = textOf(element);
  const isGarbledLater = whole.includes(replacementCharacter, maxTextLength);
  const text = whole.slice(0, maxTextLength) + (isGarbledLater ? replacementCharacter : '');
  return { text, pending: hasMark(element, mark) };
}

function textOf(element: Element): string {
  return piecesOf(element).reduce(joinPieces, '').replace(/\s+/g, ' ').trim();
}

/** Returns the texts of the displayed nodes below this node. It skips editors, because a draft is no message yet. */
function piecesOf(node: Node): readonly string[] {
  if (node instanceof Text) return node.data === '' ? [] : [node.data];
  const isDraft = node instanceof HTMLTextAreaElement || (node instanceof HTMLElement && node.isContentEditable);
  if (isDraft || !(node instanceof Element) || getComputedStyle(node).display === 'none') return [];
  return [...(node.shadowRoot?.childNodes ?? []), ...node.childNodes].flatMap(piecesOf);
}

/**
 * Joins two texts with a space, which separates an author or a time from the message. It adds no space inside an id,
 * because a page may highlight a name there: `<b>c1</b>-7`.
 */
function joinPieces(text: string, piece: string): string {
  const isOneWord = text.endsWith('-') || /^(?:-|\.\d)/.test(piece);
  return isOneWord ? text + piece : `${text} ${piece}`;
}

function hasMark(element: Element, mark: PendingMark): boolean {
  if (typeof mark !== 'string') return mark !== false && Boolean(mark(element));
  const inner = [element, element.shadowRoot].flatMap((root) => [...(root?.querySelectorAll(mark) ?? [])]);
  return inner.some(isVisible) || ancestorsOf(element).some((ancestor) => ancestor.matches(mark));
}

/** The element itself comes first. */
function ancestorsOf(element: Element | undefined): readonly Element[] {
  if (element === undefined) return [];
  const { assignedSlot, parentElement, parentNode } = element;
  const host = parentNode instanceof ShadowRoot ? parentNode.host : undefined;
  return [element, ...ancestorsOf(assignedSlot ?? parentElement ?? host)];
}

function scrollerOf(element: Element | undefined): Element | undefined {
  const mayScroll = (box: Element) =>
    box === document.scrollingElement || ['auto', 'scroll'].includes(getComputedStyle(box).overflowY);
  return ancestorsOf(element)
    .slice(1)
    .find((box) => box.scrollHeight > box.clientHeight + 1 && mayScroll(box));
}

function scrollOneStep(scroller: Element | undefined, direction: -1 | 1): boolean {
  if (scroller === undefined) return false;
  const before = scroller.scrollTop;
  scroller.scrollBy({ top: direction * scrollStepOfBox * scroller.clientHeight, behavior: 'instant' });
  return Math.abs(scroller.scrollTop - before) >= 1;
}

function boxInView(element: Element): ViewportBox {
  const { x, width, top, bottom } = element.getBoundingClientRect();
  const scroller = scrollerOf(element);
  const view = scroller === document.scrollingElement ? undefined : scroller?.getBoundingClientRect();
  const y = Math.max(top, view?.top ?? 0);
  return { x, y, width, height: Math.max(0, Math.min(bottom, view?.bottom ?? innerHeight) - y) };
}

/** An element follows its ancestors, so the last match is an innermost one. */
function findText(roots: Iterable<Document | ShadowRoot>, pattern: RegExp): string | undefined {
  const elements = [...roots].flatMap((root) => [...root.querySelectorAll('*')]);
  const found = elements.findLast((element) => isVisible(element) && pattern.test(textOf(element)));
  return found && ancestorsOf(found).slice(0, maxSelectorParts).reverse().map(selectorOf).join(' > ');
}

function selectorOf({ localName, classList }: Element): string {
  return [localName, ...[...classList].slice(0, maxSelectorParts).map(CSS.escape)].join('.');
}
