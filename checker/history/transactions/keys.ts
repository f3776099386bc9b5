/** What is known of each key. It begins when the key is first named. */
export class DefaultMap<K> extends Map<string, K> {
  readonly #begin: () => K;

  constructor(begin: () => K) {
    super();
    this.#begin = begin;
  }

  getOrCreate(name: string): K {
    const key = this.get(name) ?? this.#begin();
    this.set(name, key);
    return key;
  }
}
