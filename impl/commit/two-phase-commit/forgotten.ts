// Transfers that are too old for the coordinator to know what they came to. It still knows that there were such, so that none is done
// twice: of each id a hash is kept, in 16 bytes, for ever. Should a new id have the hash of an old one, it is refused, which is safe.
import { hashed } from "../../runtime/hashed.ts";
import type { Forgotten } from "./state.ts";

const DIGITS = 16;
/** Of the digits that say in which text the others stand. */
const FIRST = 3;
/** Hashes in a record of the log. */
const MOST = 65_536;

export const noneForgotten: Forgotten = Object.freeze({ size: 0, hashes: Object.freeze({}) });

const slotOf = (hash: string): string => `=${hash.slice(0, FIRST)}`;

const holds = (text: string, rest: string): boolean => {
  for (let at = text.indexOf(rest); at >= 0; at = text.indexOf(rest, at + 1))
    if (at % rest.length === 0) return true;
  return false;
};

export const isForgotten = ({ size, hashes }: Forgotten, id: string): boolean => {
  if (size === 0) return false;
  const hash = hashed(id);
  return holds(hashes[slotOf(hash)] ?? "", hash.slice(FIRST));
};

export const forget = (known: Forgotten, ids: Iterable<string>): Forgotten =>
  withHashes(
    known,
    Array.from(ids, (id) => hashed(id)),
  );

const withHashes = (known: Forgotten, more: readonly string[]): Forgotten => {
  const hashes: Record<string, string> = { ...known.hashes };
  let { size } = known;
  for (const hash of more) {
    const [slot, rest] = [slotOf(hash), hash.slice(FIRST)];
    const text = hashes[slot] ?? "";
    // A log may say again what a checkpoint has said.
    if (holds(text, rest)) continue;
    hashes[slot] = text + rest;
    size++;
  }
  return { size, hashes };
};

/** As texts for the log. Each is of use alone, so that it does not matter which of them a crash leaves. */
export const textsOf = ({ hashes }: Forgotten): readonly string[] => {
  const all = Object.entries(hashes).flatMap(([slot, text]) =>
    cut(text, DIGITS - FIRST).map((rest) => slot.slice(1) + rest),
  );
  return Array.from({ length: Math.ceil(all.length / MOST) }, (_, i) =>
    all.slice(i * MOST, (i + 1) * MOST).join(""),
  );
};

export const withText = (known: Forgotten, text: string): Forgotten =>
  withHashes(known, cut(text, DIGITS));

const cut = (text: string, length: number): string[] =>
  Array.from({ length: text.length / length }, (_, i) => text.slice(i * length, (i + 1) * length));
