// Lists and maps of scalars as a traced recipe sees them: each element is read when it is asked for, and written when it was
// changed, so that what is remembered of the recipe hangs on no other element.
import { ArrayCodec, type ArrayValue } from "./array-codec.ts";

/** What guards and properties read. */
export class TracedArrayView {
  readonly #codec: ArrayCodec;
  readonly #byLength: ArrayValue[] = [];

  constructor(codec: ArrayCodec) {
    this.#codec = codec;
  }
  read(): ArrayValue {
    const { length } = this.#codec;
    this.#byLength[length] ??= this.#of(length);
    return this.#byLength[length];
  }
  #of(length: number): ArrayValue {
    const codec = this.#codec;
    const array = codec.empty();
    for (let i = 0; i < length; i++) {
      // Decoding an element again would cost more than this look-up.
      const known = new Map<number, unknown>();
      const get = () => {
        const rank = codec.rankAt(i);
        if (!known.has(rank)) known.set(rank, codec.element(i));
        return known.get(rank);
      };
      Object.defineProperty(array, codec.keys?.[i] ?? i, { enumerable: true, get });
    }
    return Object.freeze(array);
  }
}

/** What effects edit: a real array, or a real object by keys, behind a proxy that has elements come when they are needed. */
export class TracedArrayCodec extends ArrayCodec {
  readonly #places = new Map<PropertyKey, number>(
    this.part.items.map((_, i) => [String(this.keys?.[i] ?? i), i]),
  );
  readonly #plain = super.empty();
  readonly #proxy = new Proxy(this.#plain, this.#traps());
  /** How many elements the state has; which of them stand in the plain array, and which may have been changed there. */
  #length = 0;
  readonly #isRead: boolean[] = [];
  readonly #isChanged: boolean[] = [];

  override empty(): ArrayValue {
    return this.#proxy;
  }

  /** Only what the state is asked for: how many there are. */
  override load(): void {
    this.#length = this.length;
    this.#isRead.fill(false);
    this.#isChanged.fill(false);
    for (const name of Object.keys(this.#plain)) delete this.#plain[name];
    if (!this.keys) this.#plain.length = 0;
    for (let i = 0; i < this.#length; i++) this.#plain[this.keys?.[i] ?? i] = undefined;
  }

  override store(source: ArrayValue): void {
    if (source !== this.#proxy) return super.store(source);
    super.store(this.#plain, (i, isThere) => this.#isChanged[i] || isThere !== i < this.#length);
  }

  #traps(): ProxyHandler<ArrayValue> {
    return {
      get: (plain, name) => {
        this.#need(name);
        return plain[name];
      },
      getOwnPropertyDescriptor: (plain, name) => {
        this.#need(name);
        return Reflect.getOwnPropertyDescriptor(plain, name);
      },
      set: (plain, name, value) => {
        this.#change(name, value);
        return Reflect.set(plain, name, value);
      },
      deleteProperty: (plain, name) => {
        this.#change(name, undefined);
        return Reflect.deleteProperty(plain, name);
      },
    };
  }

  #need(name: PropertyKey): void {
    const i = this.#places.get(name);
    if (i === undefined || i >= this.#length || this.#isRead[i]) return;
    this.#plain[name] = this.element(i);
    this.#isRead[i] = true;
  }

  /** What a shorter list has lost is gone, though it may become longer again. */
  #change(name: PropertyKey, value: unknown): void {
    const i = this.#places.get(name) ?? this.#length;
    const [from, to] = name === "length" ? [Number(value), this.#length] : [i, i + 1];
    for (let changed = from; changed < to; changed++) {
      this.#isRead[changed] = true;
      this.#isChanged[changed] = true;
    }
  }
}
