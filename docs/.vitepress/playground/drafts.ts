// Keeps the reader's work for as long as the tab is open, across examples, pages and reloads.
import type { Example } from "./types.ts";

/** What the reader has changed in an example. `files` is undefined until the text is edited. */
export interface Draft extends Pick<Example, "choices" | "choice"> {
  readonly files?: Example["files"] | undefined;
}

/** A spec that is not one of the site's: a new one, a shared one, or the text before a reset. */
export interface OwnSpec extends Example {
  /** The fragment of the link that it came from. */
  readonly fragment?: string;
}

/** Browsers can refuse storage. The work then lasts until the page is reloaded. */
const inMemory = new Map<string, unknown>();

const toStorageKey = (key: string): string => `quorate-playground:${key}`;

const load = <T>(key: string): T | undefined => {
  if (inMemory.has(key)) return inMemory.get(key) as T;
  try {
    return JSON.parse(sessionStorage.getItem(toStorageKey(key)) ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
};

const save = (key: string, value: unknown): void => {
  inMemory.set(key, value);
  try {
    sessionStorage.setItem(toStorageKey(key), JSON.stringify(value));
  } catch {
    // The value is still in memory.
  }
};

export const loadDraft = (name: string): Draft | undefined => load(`draft:${name}`);

export const saveDraft = (name: string, draft: Draft): void => save(`draft:${name}`, draft);

/** The name of the example or the spec that was open last. */
export const loadLastOpened = (): string | undefined => load("last-opened");

export const saveLastOpened = (name: string): void => save("last-opened", name);

export const loadOwnSpecs = (): readonly OwnSpec[] => load("own-specs") ?? [];

/** Saves a spec under the first name of the form `PREFIX-1` that is free. */
export const addOwnSpec = (prefix: string, spec: Omit<OwnSpec, "name" | "group">): OwnSpec => {
  const others = loadOwnSpecs();
  let number = 1;
  while (others.some(({ name }) => name === `${prefix}-${number}`)) number++;
  const added = { ...spec, name: `${prefix}-${number}`, group: "Your specs" };
  save("own-specs", [...others, added]);
  return added;
};
