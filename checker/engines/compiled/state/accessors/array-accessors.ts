// Lists, and maps of values: frozen arrays when read, real arrays to be changed at will in an effect.
import { isInterned } from "../../../../../specs/language/intern.ts";
import {
  hasObjectValues,
  unwrapElements,
  withInternedElements,
} from "../../../../model/semantics/draft.ts";
import { isNarrow } from "../encoding/codec.ts";
import { SpecRuleError } from "../encoding/errors.ts";
import type { ArrayLayout } from "../encoding/layout.ts";
import { type WordStore } from "../encoding/words.ts";
import { tracingBeforeStore, tracingStore } from "../tracer.ts";
import { ArrayCodec, type ArrayValue, TracedArrayCodec, TracedArrayView } from "./array-codec.ts";
import { compileRank } from "./rank-source.ts";
import { getId, specialize } from "./specialize.ts";

/** An array loaded by an effect; it is written back, or forgotten, when the effect ends. */
export interface LoadedArray {
  writeBack(): void;
  forget(): void;
}

/** What the effect at hand has loaded. */
export const LOADED_ARRAYS: LoadedArray[] = [];

export const writeBackArrays = (): void => {
  for (let i = 0; i < LOADED_ARRAYS.length; i++) LOADED_ARRAYS[i].writeBack();
  LOADED_ARRAYS.length = 0;
};

export const discardArrays = (): void => {
  for (const loaded of LOADED_ARRAYS) loaded.forget();
  LOADED_ARRAYS.length = 0;
};

/** Every array that effects edit, and those that the effect at hand assigned, to tell one that the state holds from a fresh one. */
const OWNED_ARRAYS = new WeakSet<object>();

/** Lists whose bits are this few are kept in a table by their bits. */
const MAX_TABLE_BITS = 12;
const MAX_CACHED_ARRAYS = 65_536;

const defineArrayClasses = (
  store: WordStore,
  tabledBits: number,
  mostKept: number,
  loaded: LoadedArray[],
  held: WeakSet<object>,
  Refused: typeof SpecRuleError,
  isShareable: typeof isInterned,
) => {
  class ArrayView {
    #codec: ArrayCodec;
    #word: number;
    #shift: number;
    #mask: number;
    #table: (ArrayValue | undefined)[] | undefined;
    #kept = new Map<number, ArrayValue>();
    constructor(codec: ArrayCodec) {
      const { whole } = codec.part;
      this.#codec = codec;
      this.#word = whole ? whole.word : -1;
      this.#shift = whole?.shift ?? 0;
      this.#mask = whole && whole.width < 32 ? (1 << whole.width) - 1 : -1;
      this.#table =
        whole && whole.width <= tabledBits
          ? new Array(1 << whole.width).fill(undefined)
          : undefined;
    }
    read(): ArrayValue {
      if (this.#word < 0) return this.#make();
      const bits = store.read(this.#word, this.#shift, this.#mask);
      if (this.#table !== undefined) return (this.#table[bits] ??= this.#make());
      let value = this.#kept.get(bits);
      if (value === undefined) {
        value = this.#make();
        if (this.#kept.size >= mostKept) this.#kept.clear();
        this.#kept.set(bits, value);
      }
      return value;
    }
    #make(): ArrayValue {
      const value = this.#codec.empty();
      this.#codec.load(value);
      return Object.freeze(value);
    }
  }
  class ArrayDraft {
    #codec: ArrayCodec;
    #own: ArrayValue;
    /** The array of its own, or the one that the effect assigned: what is done to either afterwards must tell as it would in a plain object. */
    #array: ArrayValue;
    #isLoaded = false;
    constructor(codec: ArrayCodec) {
      this.#codec = codec;
      this.#own = codec.empty();
      this.#array = this.#own;
      held.add(this.#own);
    }
    read(): ArrayValue {
      if (!this.#isLoaded) {
        this.#codec.load(this.#own);
        this.#isLoaded = true;
        loaded.push(this);
      }
      return this.#array;
    }
    assign(value: ArrayValue): void {
      if (value === this.#array && this.#isLoaded) return;
      if (typeof value !== "object" || value === null) throw new Refused("not an array");
      if (Array.isArray(value) === (this.#codec.keys !== undefined))
        throw new Refused("not an array, or not a map by these keys");
      if (held.has(value)) throw new Refused("an array that the state holds elsewhere: copy it");
      if (!this.#isLoaded) loaded.push(this);
      this.#isLoaded = true;
      this.#release();
      this.#array = value;
      if (!isShareable(value)) held.add(value);
    }
    writeBack(): void {
      this.#isLoaded = false;
      try {
        this.#codec.store(this.#array);
      } finally {
        this.#release();
      }
    }
    forget(): void {
      this.#isLoaded = false;
      this.#release();
    }
    #release(): void {
      if (this.#array !== this.#own) held.delete(this.#array);
      this.#array = this.#own;
    }
  }
  return { ArrayView, ArrayDraft };
};

export interface ArrayAccessor {
  read(): unknown;
  assign?(value: unknown): void;
}

/** The view and the draft of a list or of a map of values, over a store. */
export const createArrayAccessors = (
  place: ArrayLayout,
  store: WordStore,
): { readonly view: ArrayAccessor; readonly draft: ArrayAccessor } => {
  const codec = new ArrayCodec(place, store);
  const { schema } = place;
  const element = schema.kind === "list" ? schema.of : schema.values;
  const shape = compileRank(element).text;
  const { ArrayView, ArrayDraft } = specialize(
    `array ${getId(store)} ${schema.kind} ${shape}`,
    defineArrayClasses,
    store,
    MAX_TABLE_BITS,
    MAX_CACHED_ARRAYS,
    LOADED_ARRAYS,
    OWNED_ARRAYS,
    SpecRuleError,
    isInterned,
  );
  const isTraced =
    (store === tracingStore || store === tracingBeforeStore) && isNarrow(place.codec);
  const view = isTraced ? new TracedArrayView(codec) : new ArrayView(codec);
  const draft = new ArrayDraft(isTraced ? new TracedArrayCodec(place, store) : codec);
  if (!hasObjectValues(element)) return { view, draft: draft as ArrayAccessor };
  return {
    view,
    draft: {
      read: () => withInternedElements(draft.read(), element),
      assign: (value) => draft.assign(unwrapElements(value as ArrayValue)),
    },
  };
};
