// Streams a store for snapshots and digests. These chunks are a stored format, and nodes compare
// their hashes, so they must not change without a new version of the machine.
import type { Chunks } from "../../kit/state-machine.ts";
import type { ExpiryTime } from "./integers.ts";
import { getKeys, loadKey, type Store } from "./store.ts";

type Header = Pick<Store, "version" | "now" | "expired" | "isRestored"> & {
  readonly absentCount?: number;
};

type StoreChunk =
  | Header
  | { readonly generation: "newer" | "older"; readonly name: string; readonly version: number }
  | readonly [name: string, value: string, version: number, expires?: ExpiryTime];

function* listChunks(store: Store, expired: Store["expired"]): Iterable<StoreChunk> {
  const { version, now, absent, isRestored } = store;
  const keys = getKeys(store).capture();
  const watched = { newer: { ...absent?.newer }, older: { ...absent?.older } };
  yield {
    version,
    now,
    expired,
    absentCount: absent?.count,
    ...(isRestored && { isRestored }),
  } as Header;
  for (const generation of ["newer", "older"] as const)
    for (const [name, version] of Object.entries(watched[generation]))
      yield { generation, name, version };
  for (const [name, { value, version, expires }] of keys)
    yield expires === undefined ? [name, value, version] : [name, value, version, expires];
}

export const storeChunks: Chunks<Store, StoreChunk> = {
  save: (store) => listChunks(store, store.expired),
  // A node that has loaded a snapshot of an earlier release lacks `expired`.
  digest: (store) => listChunks(store, undefined),
  load: (store, chunk) => {
    if ("length" in chunk) {
      const [name, value, version, expires] = chunk;
      loadKey(
        store,
        name,
        expires === undefined ? { value, version } : { value, version, expires },
      );
    } else if ("generation" in chunk) {
      if (store.absent !== undefined) store.absent[chunk.generation][chunk.name] = chunk.version;
    } else {
      const { absentCount, ...fields } = chunk;
      Object.assign(store, fields);
      if (absentCount !== undefined) store.absent = { newer: {}, older: {}, count: absentCount };
    }
  },
};
