// Compares our MessagePack with the library that does the same job, on what a Raft node sends and stores.
import { Decoder, Encoder } from "@msgpack/msgpack";
import { pack, unpack } from "../../impl/runtime/msgpack.ts";
import { formatTable } from "./table.ts";

const MAX_DEPTH = 48;
const ROUNDS = 9;
const BYTES_PER_ROUND = 2_000_000;

const createRequest = (seq: number) => ({ session: "3f9a1c0e5b7d2846", seq: 100_000 + seq });
const createPut = (seq: number) => ({
  type: "put",
  key: `key-${seq}`,
  value: String(seq).padEnd(100, "v"),
});
const createEntries = (count: number) =>
  Array.from({ length: count }, (_, seq) => ({
    term: 3,
    request: createRequest(seq),
    command: createPut(seq),
  }));

const samples: Readonly<Record<string, object>> = {
  reply: { type: "Answer", request: createRequest(1), result: { type: "ok" } },
  request: { type: "Ask", request: createRequest(1), command: createPut(1) },
  "16 entries": { type: "Entries", prevLogIndex: 123_456, entries: createEntries(16) },
};

type Job = () => unknown;

const cpuMicroseconds = (job: Job, calls: number): number => {
  const before = process.cpuUsage();
  for (let call = 0; call < calls; call++) job();
  const { user, system } = process.cpuUsage(before);
  return user + system;
};

/** The median of the library's CPU time divided by ours. The two take turns, after a round that warms them up. */
const cpuRatio = (library: Job, ours: Job, bytes: number): string => {
  const calls = Math.ceil(BYTES_PER_ROUND / bytes);
  const ratios = Array.from(
    { length: 1 + ROUNDS },
    () => cpuMicroseconds(library, calls) / cpuMicroseconds(ours, calls),
  );
  return ratios
    .slice(1)
    .sort((a, b) => a - b)
    [ROUNDS >> 1].toFixed(2);
};

/** A table with one row for each sample. Above 1, our code is faster. */
export const benchCodecs = (): string => {
  const encoder = new Encoder({ ignoreUndefined: true });
  const decoder = new Decoder();
  const rows = Object.entries(samples).map(([name, value]) => {
    const bytes = Buffer.from(pack(value, MAX_DEPTH));
    const { length } = bytes;
    return [
      name,
      String(length),
      cpuRatio(
        () => encoder.encode(value),
        () => pack(value, MAX_DEPTH),
        length,
      ),
      cpuRatio(
        () => decoder.decode(bytes),
        () => unpack(bytes, MAX_DEPTH),
        length,
      ),
    ];
  });
  return formatTable([["library's CPU time / ours", "bytes", "encode", "decode"], ...rows]);
};
