import type { WasmInstance } from "./instantiate.ts";

/** Thrown when the module's memory is used up. All that it remembers is then dropped. */
export class HeapFull extends Error {
  override name = "HeapFull";
}

/** Memory of the module that is handed out piece by piece, zeroed, and freed all at once. */
export class WasmHeap {
  readonly ints: Int32Array;
  readonly rehash: WasmInstance["rehash"];
  readonly #start: number;
  #top: number;
  /** The most bytes of the memory that were ever in use. */
  peak: number;

  constructor({ ints, rehash }: WasmInstance, start: number) {
    this.rehash = rehash;
    this.ints = ints;
    this.#start = this.#top = this.peak = start;
  }

  /** Whether a table may grow by so much. A quarter is kept for what cannot do without. */
  canSpare(bytes: number): boolean {
    return this.#top + bytes <= 0.75 * this.ints.byteLength;
  }

  allocate(bytes: number): number {
    const address = this.#top;
    if (address + bytes > this.ints.byteLength) throw new HeapFull();
    this.#top += bytes;
    this.peak = Math.max(this.peak, this.#top);
    return address;
  }

  write(address: number, value: number): void {
    this.ints[address >> 2] = value;
  }

  clear(): void {
    this.ints.fill(0, this.#start >> 2, this.#top >> 2);
    this.#top = this.#start;
  }
}
