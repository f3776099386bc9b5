import compile from "watr/compile";

/** What is used of it. TypeScript declares it only together with the DOM. */
declare const WebAssembly:
  | {
      Module: new (bytes: Uint8Array) => object;
      Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
      Instance: new (
        module: object,
        imports: object,
      ) => { readonly exports: Omit<WasmInstance, "ints"> };
    }
  | undefined;

export interface WasmInstance {
  readonly ints: Int32Array;
  /** Returns how many of the states it has expanded. */
  expand(states: number, room: number, isFiltered: number): number;
  /** Moves entries of so many bytes each into the table of a memo. */
  rehash(memo: number, from: number, end: number, bytes: number): void;
}

const PAGE_BYTES = 2 ** 16;

/** Mutants of one spec are checked one after another, and have the same module. */
let lastCompiled: { readonly source: string; readonly module: object } | undefined;

/**
 * Undefined where there is no WebAssembly, or no address space for its memory. The memory never grows: that would detach its buffer,
 * after which V8 checks every access to every typed array. Pages that are not touched cost nothing.
 */
export const instantiate = (
  source: string,
  bytes: number,
  miss: (memo: number, entry: number) => number,
): WasmInstance | undefined => {
  if (typeof WebAssembly === "undefined") return undefined;
  if (lastCompiled?.source !== source)
    lastCompiled = { source, module: new WebAssembly.Module(compile(source)) };
  const pages = Math.floor(bytes / PAGE_BYTES);
  try {
    const memory = new WebAssembly.Memory({ initial: pages, maximum: pages });
    const { expand, rehash } = new WebAssembly.Instance(lastCompiled.module, {
      host: { memory, miss },
    }).exports;
    return { ints: new Int32Array(memory.buffer), expand, rehash };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
};
