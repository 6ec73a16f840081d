/**
 * Copies the value of a process's `state()` into bounded JSON. A placeholder, such as `‹12 more›`, stands for each part
 * that is left out: the first item of a long list, or the value of the key `…` in a large record.
 */

export type StateSnapshot = null | boolean | number | string | readonly StateSnapshot[] | StateRecord;

interface StateRecord {
  readonly [key: string]: StateSnapshot;
}

/** Of one list or record. The last ones are kept, because logs, maps and sets grow at the end. */
const maxItems = 50;
/** Of all lists and records together. */
const maxTotalItems = 1_000;
const maxDepth = 8;
const maxTextLength = 200;
const maxBytes = 8;

export const omittedKey = '…';

export function placeholder(reason: string): string {
  return `‹${reason}›`;
}

export function isPlaceholder(value: unknown): value is string {
  return typeof value === 'string' && value.startsWith('‹');
}

export function isStateRecord(value: unknown): value is StateRecord {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Shares its unchanged parts with `previous`, and is `previous` itself if nothing has changed. */
export function snapshotOf(value: unknown, previous?: StateSnapshot): StateSnapshot {
  return new Copier().copy(value, previous);
}

class Copier {
  readonly #ancestors: object[] = [];
  #itemCount = 0;

  copy(value: unknown, previous?: StateSnapshot): StateSnapshot {
    if (typeof value !== 'object' || value === null) return primitiveOf(value);
    if (ArrayBuffer.isView(value)) return this.#copyView(value, previous);
    if (isMessage(value)) return primitiveOf(value.id);
    if (this.#ancestors.includes(value)) return placeholder('cycle');
    if (this.#ancestors.length >= maxDepth || this.#itemCount >= maxTotalItems) return placeholder('too large');
    this.#ancestors.push(value);
    const copy = this.#copyCollection(value, previous);
    this.#ancestors.pop();
    return copy;
  }

  #copyView(view: ArrayBufferView, previous?: StateSnapshot): StateSnapshot {
    if (!(view instanceof Uint8Array) && isIterable(view)) return this.copy([...view], previous);
    const { buffer, byteOffset, byteLength } = view;
    const start = new Uint8Array(buffer, byteOffset, Math.min(byteLength, maxBytes));
    const hex = Array.from(start, (byte) => byte.toString(16).padStart(2, '0')).join('');
    return `0x${hex}${byteLength > maxBytes ? `… (${byteLength} bytes)` : ''}`;
  }

  #copyCollection(value: object, previous?: StateSnapshot): StateSnapshot {
    if (value instanceof Map) return this.#copyRecord([...value], previous);
    if (!isIterable(value)) return this.#copyRecord(Object.entries(value), previous);
    return this.#copyList(Array.isArray(value) ? value : [...value], previous);
  }

  #copyList(items: readonly unknown[], previous?: StateSnapshot): StateSnapshot {
    const old: readonly StateSnapshot[] | undefined = Array.isArray(previous) ? previous : undefined;
    const kept = [...items.slice(-maxItems)];
    if (items.length > maxItems) kept.unshift(placeholder(`${items.length - maxItems} more`));
    this.#itemCount += kept.length;
    const copy = kept.map((item, index) => this.copy(item, old?.[index]));
    return old?.length === copy.length && copy.every((item, index) => item === old[index]) ? old : copy;
  }

  #copyRecord(entries: readonly (readonly [unknown, unknown])[], previous?: StateSnapshot): StateSnapshot {
    const old = isStateRecord(previous) ? previous : undefined;
    const kept = entries.slice(-maxItems);
    if (entries.length > maxItems) kept.unshift([omittedKey, placeholder(`${entries.length - maxItems} more`)]);
    this.#itemCount += kept.length;
    const copy = kept.map(([key, item]) => {
      const plainKey = this.copy(key);
      const name = typeof plainKey === 'string' ? plainKey : JSON.stringify(plainKey);
      return [name, this.copy(item, old?.[name])] as const;
    });
    const hasSameSize = old !== undefined && Object.keys(old).length === copy.length;
    return hasSameSize && copy.every(([name, item]) => item === old[name]) ? old : Object.fromEntries(copy);
  }
}

function primitiveOf(value: unknown): StateSnapshot {
  if (value === undefined || value === null) return null;
  if (typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value))) return value;
  const text = typeof value === 'function' ? 'a function' : String(value);
  return text.length > maxTextLength ? `${text.slice(0, maxTextLength)}…` : text;
}

function isMessage(value: object): value is { readonly id: unknown } {
  const hasBytes = 'bytes' in value && value.bytes instanceof Uint8Array;
  return hasBytes && 'id' in value && Object.keys(value).length === 2;
}

function isIterable(value: object): value is Iterable<unknown> {
  return Symbol.iterator in value;
}
