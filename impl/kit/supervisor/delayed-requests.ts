// The requests that a node holds back, as for long polling. Each waits until its condition ends or
// its deadline passes. One that follows a prefix is checked only when a key with that prefix has
// changed, so that a write costs the same however many clients watch other keys.

export interface DelayedRequest<Input> {
  readonly input: Input;
  /** A monotonic time. It must not be before that of an earlier request. */
  readonly deadline: number;
  readonly shouldWait: () => boolean;
  /** Without a prefix, the request is checked after every step. */
  readonly prefix?: string | undefined;
}

type RequestSet<Input> = Set<DelayedRequest<Input>>;

export class DelayedRequests<Input> {
  /** In the order of their deadlines. */
  readonly #all: RequestSet<Input> = new Set();
  readonly #withoutPrefix: RequestSet<Input> = new Set();
  /** By the length of the prefix, and then by the prefix. */
  readonly #byPrefix = new Map<number, Map<string, RequestSet<Input>>>();

  get size(): number {
    return this.#all.size;
  }

  add(request: DelayedRequest<Input>): void {
    const { prefix } = request;
    this.#all.add(request);
    if (prefix === undefined) return void this.#withoutPrefix.add(request);
    const prefixes = this.#byPrefix.get(prefix.length) ?? new Map<string, RequestSet<Input>>();
    this.#byPrefix.set(prefix.length, prefixes);
    prefixes.set(prefix, (prefixes.get(prefix) ?? new Set<DelayedRequest<Input>>()).add(request));
  }

  /** Removes and returns the inputs that have waited long enough. */
  takeReady(now: number, changedKeys: readonly string[] | "all"): Input[] {
    const ready: Input[] = [];
    const take = (request: DelayedRequest<Input>): void => {
      this.#remove(request);
      ready.push(request.input);
    };
    for (const request of this.#all) {
      if (now < request.deadline) break;
      take(request);
    }
    for (const requests of this.#findAffected(changedKeys))
      for (const request of requests) if (!request.shouldWait()) take(request);
    return ready;
  }

  #findAffected(changedKeys: readonly string[] | "all"): Iterable<RequestSet<Input>> {
    if (changedKeys === "all") return [this.#all];
    const affected = new Set([this.#withoutPrefix]);
    for (const key of changedKeys)
      for (const [length, prefixes] of this.#byPrefix) {
        const requests = prefixes.get(key.slice(0, length));
        if (requests !== undefined) affected.add(requests);
      }
    return affected;
  }

  #remove(request: DelayedRequest<Input>): void {
    const { prefix } = request;
    this.#all.delete(request);
    if (prefix === undefined) return void this.#withoutPrefix.delete(request);
    const prefixes = this.#byPrefix.get(prefix.length);
    const requests = prefixes?.get(prefix);
    requests?.delete(request);
    if (requests?.size === 0) prefixes?.delete(prefix);
    if (prefixes?.size === 0) this.#byPrefix.delete(prefix.length);
  }
}
