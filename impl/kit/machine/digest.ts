// Hashes a machine's state in short slices. The order of an object's fields does not count.
import { createHash } from "node:crypto";
import { defineLimit } from "../../runtime/limit.ts";
import { type AnyStateMachine, toPlainState } from "../state-machine.ts";
import { type Alias, inspectJson, startIterating } from "./capture.ts";

/** A state without `chunks` must be read in one step, so it is hashed only up to this size. */
export const MAX_UNCHUNKED_VALUES = defineLimit("digest.maxUnchunkedValues", 50_000, { tiny: 10 });

/** The hash yields after about this many characters. */
const SLICE_LENGTH = defineLimit("digest.sliceLength", 65_536, { tiny: 1 });

const HASH_LENGTH = 16;

export interface StartedDigest {
  /** Each call of `next` does a little work. The last one returns the hash. */
  readonly work: Iterator<void, string>;
  readonly aliases: readonly Alias[];
}

/**
 * Captures the state, which may then change. Returns undefined if it is too large.
 * @throws UnsavableStateError now or during the work.
 */
export const startDigest = (
  machine: AnyStateMachine,
  state: unknown,
): StartedDigest | undefined => {
  const { chunks } = machine;
  if (chunks !== undefined) {
    const items = startIterating((chunks.digest ?? chunks.save)(state));
    return { work: hashTokens(tokenizeChunks(machine, items)), aliases: [] };
  }
  const plain = toPlainState(state);
  const { isComplete, aliases } = inspectJson(machine, plain, {
    isExact: true,
    maxValues: MAX_UNCHUNKED_VALUES.value,
  });
  return isComplete ? { work: hashTokens([tokenize<string[]>(plain, [])]), aliases } : undefined;
};

/**
 * Returns the hash that `startDigest` gives for a state without `chunks`, however large the state is.
 * It takes one step, and copies nothing.
 * @throws UnsavableStateError
 */
export const hashWholeState = (machine: AnyStateMachine, state: unknown): string => {
  const plain = toPlainState(state);
  inspectJson(machine, plain, {});
  const hash = createHash("sha256");
  let slice = "";
  tokenize<TokenSink>(plain, {
    push: (token, text = "") => {
      slice += token + text;
      if (slice.length < SLICE_LENGTH.value) return;
      hash.update(slice);
      slice = "";
    },
  });
  return hash.update(slice).digest("hex").slice(0, HASH_LENGTH);
};

/** Hashes a sequence of results, for a state that is too large to be hashed itself. */
export class ResultHash {
  readonly #hash = createHash("sha256");

  add(result: unknown): void {
    this.#hash.update(tokenize<string[]>(result, []).join(""));
  }

  finish(): string {
    return this.#hash.digest("hex").slice(0, HASH_LENGTH);
  }
}

function* tokenizeChunks(machine: AnyStateMachine, chunks: Iterable<unknown>): Iterable<string[]> {
  for (const chunk of chunks) {
    inspectJson(machine, chunk, { root: "chunk" });
    yield tokenize<string[]>(chunk, []);
  }
}

interface TokenSink {
  push(...tokens: string[]): void;
}

/** Appends strings whose concatenation identifies the value. Its own strings are not copied. */
const tokenize = <Sink extends TokenSink>(value: unknown, tokens: Sink): Sink => {
  if (typeof value === "string") tokens.push(`"${value.length}:`, value);
  else if (typeof value !== "object" || value === null) tokens.push(`${value},`);
  else if (Array.isArray(value)) {
    tokens.push("[");
    for (const item of value) tokenize(item, tokens);
    tokens.push("]");
  } else {
    tokens.push("{");
    for (const name of Object.keys(value).sort()) {
      const field = (value as Record<string, unknown>)[name];
      if (field !== undefined) tokenize(field, tokenize(name, tokens));
    }
    tokens.push("}");
  }
  return tokens;
};

function* hashTokens(groups: Iterable<readonly string[]>): Iterator<void, string> {
  const hash = createHash("sha256");
  let slice = "";
  for (const tokens of groups)
    for (const token of tokens) {
      slice += token;
      if (slice.length < SLICE_LENGTH.value) continue;
      hash.update(slice);
      slice = "";
      yield;
    }
  return hash.update(slice).digest("hex").slice(0, HASH_LENGTH);
}
