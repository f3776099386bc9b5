// Protocols copy and write a machine's state as plain data. A state that is none stands behind a getter, which saves it when they look.
import { isDraft } from "immer";
import { undraft } from "../runtime/plain.ts";
import { deepCopy } from "./copied.ts";

export interface Snapshot<S, Saved> {
  /** Gives plain data. */
  readonly save: (state: S) => Saved;
  readonly load: (saved: Saved) => S;
}

export interface SavedState<Saved> {
  saved: Saved;
}

const loadedStates = new WeakMap<object, unknown>();

/** Lets `use` edit the state that this stands for. */
export const withState = <S, Saved, T>(
  { save, load }: Snapshot<S, Saved>,
  holder: SavedState<Saved>,
  use: (state: S) => T,
): T => {
  if (loadedStates.has(holder)) return use(loadedStates.get(holder) as S);
  // A search keeps earlier states, so each step loads and saves.
  if (isDraft(holder)) {
    const state = load(deepCopy(undraft(holder).saved));
    const result = use(state);
    holder.saved = save(state);
    return result;
  }
  const state = load(deepCopy(holder.saved));
  loadedStates.set(holder, state);
  Object.defineProperty(holder, "saved", { enumerable: true, get: () => save(state) });
  return use(state);
};
