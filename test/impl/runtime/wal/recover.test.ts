// Tests how openLog recovers or rejects a damaged directory. A segment is one file of the log. It
// holds frames, each a checksummed batch of records. A torn tail is a last frame that a crash left
// incomplete. An LSN is a record's position in the log.
//
// `FakeDisk` is an in-memory file system, and `openOn` opens the log on it. An `edit` that returns
// undefined deletes the file.
import { describe, expect, test } from "vitest";
import { checksum } from "../../../../impl/runtime/crc32c.ts";
import { encodeLogFrame, FRAME_HEADER_BYTES } from "../../../../impl/runtime/wal/frame.ts";
import type { LogError } from "../../../../impl/runtime/wal/log-error.ts";
import type { LogOptions } from "../../../../impl/runtime/wal/open-log.ts";
import { expectGolden } from "../../../golden.ts";
import { FakeDisk } from "./fake-disk.ts";
import { History, type Operation, openAndVerify, openOn, runOperations } from "./workload.ts";

const append = (...sizes: number[]): Operation => ({ kind: "append", sizes });
const sync: Operation = { kind: "sync" };

const FIRST = "data/segment-0000000000000001.wal";
const MIDDLE = "data/segment-0000000000000004.wal";
const LAST = "data/segment-0000000000000005.wal";

/** Byte offsets in a segment's header. A checksum follows the identity, whose length varies. */
const HEADER = {
  format: 8,
  identityLength: 12,
  salt: 16,
  firstLsn: 20,
  previousChecksum: 28,
  identity: 32,
};
const CHECKSUM_BYTES = 4;
const WRONG_CHECKSUM = 0x12345678;
/** An offset within a frame that is just past its header. */
const INSIDE_RECORDS = FRAME_HEADER_BYTES + 2;

const headerChecksumOffset = (segment: Buffer): number =>
  HEADER.identity + segment.readUInt32BE(HEADER.identityLength);

/** A log of three segments: records 1 to 3 in two frames, 4 in one, 5 to 8 in three. */
const template = (async () => {
  const disk = new FakeDisk();
  const batches = [
    append(10, 20),
    sync,
    append(100),
    sync,
    append(260),
    sync,
    append(9),
    sync,
    append(5, 6),
    sync,
    append(7),
  ];
  expect(await runOperations(new History(), disk, [{ kind: "meet", peer: "a" }, ...batches])).toBe(
    "done",
  );
  expect(disk.paths()).toEqual(["data/identity.json", "data/peers.json", FIRST, MIDDLE, LAST]);
  return disk;
})();

/** The template is fully synced, so a power failure gives an exact copy. */
const copyTemplate = async (): Promise<FakeDisk> => (await template).powerFailed(() => 0);

const sizeOf = async (disk: FakeDisk, path: string): Promise<number> =>
  (await disk.files.read(path))!.length;

const flipBit = (offset: number) => (bytes: Buffer) => {
  bytes[offset] ^= 0x10;
  return bytes;
};

/** Where the frames of a segment start, and where the last one ends. */
const frameOffsets = async (disk: FakeDisk, path = LAST): Promise<number[]> => {
  const bytes = Buffer.from((await disk.files.read(path))!);
  const starts = [headerChecksumOffset(bytes) + CHECKSUM_BYTES];
  // A frame begins with the length of its records.
  for (let at = starts[0]; at < bytes.length; starts.push(at))
    at += FRAME_HEADER_BYTES + bytes.readUInt32BE(at);
  return starts;
};

const numbersIn = async (disk: FakeDisk): Promise<number[]> =>
  (await openOn(disk)).durable.records.map(({ number }) => number);

const catchOpenError = (disk: FakeDisk, options: Partial<LogOptions> = {}): Promise<LogError> =>
  openOn(disk, options).then(
    () => expect.fail("it was opened"),
    (error: LogError) => error,
  );

test("a flipped bit is reported as corruption, except in the last frame, which counts as torn", async () => {
  const [, , lastFrame] = await frameOffsets(await copyTemplate());
  const found = { refused: 0, torn: 0 };
  for (const path of [FIRST, MIDDLE, LAST]) {
    const size = await sizeOf(await copyTemplate(), path);
    for (let offset = 0; offset < size; offset++) {
      const disk = await copyTemplate();
      disk.edit(path, flipBit(offset));
      const mayBeTorn = path === LAST && offset >= lastFrame;
      found[mayBeTorn ? "torn" : "refused"]++;
      if (mayBeTorn)
        expect(await openOn(disk)).toMatchObject({
          durable: { lsn: 7 },
          torn: { file: LAST, offset: lastFrame },
        });
      else expect((await catchOpenError(disk)).code, `byte ${offset} of ${path}`).toBe("corrupt");
    }
  }

  // Both cases were exercised.
  expect(found.torn).toBeGreaterThan(40);
  expect(found.refused).toBeGreaterThan(1000);
});

for (const path of ["data/identity.json", "data/peers.json"])
  test(`a flipped bit in ${path} is rejected, unless the meaning is unchanged`, async () => {
    const size = await sizeOf(await copyTemplate(), path);
    let refused = 0;
    for (let offset = 0; offset < size; offset++) {
      const disk = await copyTemplate();
      disk.edit(path, flipBit(offset));
      const outcome = await openOn(disk).catch((error: LogError) => error.code);
      if (typeof outcome === "string")
        refused += Number(["corrupt", "other-identity"].includes(outcome));
      else expect([...outcome.log.peers]).toEqual([["a", "of a"]]);
    }
    expect(refused).toBeGreaterThan(0.8 * size);
  });

test("a last segment truncated at any byte keeps its complete frames", async () => {
  const starts = await frameOffsets(await copyTemplate());
  const segmentEnd = starts[3];
  const lastLsnByFrameCount = [4, 5, 7];
  for (let size = starts[0]; size < segmentEnd; size++) {
    const disk = await copyTemplate();
    disk.edit(LAST, (bytes) => bytes.subarray(0, size));
    const completeFrames = starts.filter((start) => start <= size).length - 1;
    const { durable, torn } = await openOn(disk);
    expect(durable.lsn).toBe(lastLsnByFrameCount[completeFrames]);
    expect(torn?.bytes).toBe(
      size === starts[completeFrames] ? undefined : size - starts[completeFrames],
    );
    expect(await sizeOf(disk, LAST)).toBe(starts[completeFrames]);
  }
});

describe("recovery truncates a torn tail of", () => {
  const tails: Record<string, (end: Buffer) => Buffer> = {
    zeros: () => Buffer.alloc(5000),
    rubbish: () =>
      Buffer.from(Array.from({ length: 5000 }, (_, i) => (i * i * 31 + (i >> 3)) & 255)),
    "zeros for the header of a frame, and the rest of it": (frame) =>
      Buffer.concat([Buffer.alloc(FRAME_HEADER_BYTES), frame.subarray(FRAME_HEADER_BYTES)]),
    "less than a header": () => Buffer.from([1]),
  };
  for (const [name, tail] of Object.entries(tails))
    test(name, async () => {
      const disk = await copyTemplate();
      const [, , lastFrame, end] = await frameOffsets(disk);
      disk.edit(LAST, (bytes) => Buffer.concat([bytes, tail(bytes.subarray(lastFrame))]));
      expect(await openOn(disk)).toMatchObject({
        durable: { lsn: 8 },
        torn: { file: LAST, offset: end },
      });
      expect(await sizeOf(disk, LAST)).toBe(end);
      expect(await openOn(disk)).not.toHaveProperty("torn");
    });
});

/** A frame header as ASCII text, forged without knowing the log's salt. */
const forgeFrameHeader = (): string => {
  const [firstLsn, previousChecksum, guessedSalt] = [9, 0, 0];
  // Try payloads until the header's checksums happen to be ASCII too.
  const headers = Array.from({ length: 10_000 }, (_, payload) =>
    encodeLogFrame(
      [Buffer.from(`x${payload}`)],
      firstLsn,
      previousChecksum,
      guessedSalt,
    ).bytes.subarray(0, FRAME_HEADER_BYTES),
  );
  return headers.find((header) => header.every((byte) => byte < 0x80))!.toString("latin1");
};

test("a record's contents cannot be mistaken for a later frame", async () => {
  const options = { initialise: true, segmentBytes: 1 << 20 };
  const disk = new FakeDisk();
  const { log } = await openOn(disk, options);
  log.append([{ type: "line", number: 1, text: "kept" }]);
  await log.sync();
  log.append([{ type: "line", number: 2, text: forgeFrameHeader().repeat(3) }]);
  await log.close();

  // Tear the last frame. A real header after the damage would mean corruption instead.
  disk.edit(FIRST, (bytes) => bytes.subarray(0, -1));
  expect(await openOn(disk)).toMatchObject({ durable: { lsn: 1 }, torn: { file: FIRST } });
});

test("recovery removes unfinished files, and ignores dot files and lost+found", async () => {
  const disk = await copyTemplate();
  const unfinished = [
    "identity.json.unfinished",
    "peers.json.unfinished",
    "segment-0000000000000009.wal.unfinished",
  ];
  for (const name of [...unfinished, ".DS_Store", "lost+found"])
    disk.edit(`data/${name}`, () => Buffer.from("half"));
  expect(await numbersIn(disk)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  expect(disk.paths()).toEqual([
    "data/.DS_Store",
    "data/identity.json",
    "data/lost+found",
    "data/peers.json",
    FIRST,
    MIDDLE,
    LAST,
  ]);
});

test("an interrupted initialisation can be repeated, unless the log has records", async () => {
  const disk = await copyTemplate();
  disk.edit("data/identity.json", () => undefined);
  expect((await catchOpenError(disk)).code).toBe("not-initialised");
  expect((await catchOpenError(disk, { initialise: true })).code).toBe("corrupt");

  // An empty log without an identity is what an interrupted initialisation leaves.
  const fresh = new FakeDisk();
  await (await openOn(fresh, { initialise: true })).log.close();
  fresh.edit("data/identity.json", () => undefined);
  expect(await openOn(fresh, { initialise: true })).toMatchObject({
    durable: { lsn: 0, records: [] },
  });
});

test("initialisation gives a directory a random incarnation that persists", async () => {
  const [one, other] = [new FakeDisk(), new FakeDisk()];
  const [history, otherHistory] = [new History(), new History()];
  await (await openAndVerify(history, one)).log.close();
  await (await openAndVerify(otherHistory, other)).log.close();
  expect(history.incarnation).toMatch(/^[0-9a-f]{32}$/);
  expect(otherHistory.incarnation).not.toBe(history.incarnation);
  expect((await openOn(one)).log.identity.incarnation).toBe(history.incarnation);
});

/** Recomputes the checksum of an edited segment header. */
const fixHeaderChecksum = (segment: Buffer): Buffer => {
  const end = headerChecksumOffset(segment);
  segment.writeUInt32BE(checksum(segment.subarray(0, end)), end);
  return segment;
};

// Each case must make openLog fail. The golden file has the error messages.
type Damage = (
  disk: FakeDisk,
  frames: readonly number[],
) => Partial<LogOptions> | undefined | void | Promise<void>;

const refusals: Record<string, [code: LogError["code"], Damage]> = {
  "an empty directory, for a node that has a name": [
    "not-initialised",
    (disk) => disk.paths().forEach((path) => disk.edit(path, () => undefined)),
  ],
  "segments without an identity": [
    "not-initialised",
    (disk) => disk.edit("data/identity.json", () => undefined),
  ],
  "initialised a second time": ["already-initialised", () => ({ initialise: true })],
  "another cluster": ["other-identity", () => ({ cluster: "library" })],
  "another node": ["other-identity", () => ({ node: "c" })],
  "another protocol": ["other-identity", () => ({ protocol: "raft" })],
  "another version of the protocol": ["other-identity", () => ({ version: 2 })],
  "a segment of another node's log": [
    "other-identity",
    async (disk) => {
      const other = new FakeDisk();
      await (await openOn(other, { initialise: true, node: "c" })).log.close();
      const bytes = Buffer.from((await other.files.read(FIRST))!);
      disk.edit(FIRST, () => bytes);
    },
  ],
  "a file that no log has": [
    "foreign",
    (disk) => disk.edit("data/notes.txt", () => Buffer.from("hello")),
  ],
  "a segment renamed by hand": [
    "foreign",
    (disk) => disk.edit("data/segment-0000000000000009.wal.bak", () => Buffer.from("")),
  ],
  "an identity that is none": [
    "corrupt",
    (disk) => disk.edit("data/identity.json", () => Buffer.from("{}")),
  ],
  "no peers": ["corrupt", (disk) => disk.edit("data/peers.json", () => undefined)],
  "peers that are none": [
    "corrupt",
    (disk) => disk.edit("data/peers.json", () => Buffer.from("[]")),
  ],
  "all segments gone": [
    "corrupt",
    (disk) => [FIRST, MIDDLE, LAST].forEach((path) => disk.edit(path, () => undefined)),
  ],
  "a segment gone in the middle": ["corrupt", (disk) => disk.edit(MIDDLE, () => undefined)],
  "an earlier segment cut short": [
    "corrupt",
    (disk) => disk.edit(FIRST, (bytes) => bytes.subarray(0, -1)),
  ],
  "an earlier segment that lost its last frame": [
    "corrupt",
    async (disk) => {
      const [, second] = await frameOffsets(disk, FIRST);
      disk.edit(FIRST, (bytes) => bytes.subarray(0, second));
    },
  ],
  "more after an earlier segment": [
    "corrupt",
    (disk) => disk.edit(MIDDLE, (bytes) => Buffer.concat([bytes, Buffer.alloc(9)])),
  ],
  "a bad header of the last segment": [
    "corrupt",
    (disk) => disk.edit(LAST, flipBit(HEADER.firstLsn)),
  ],
  "an empty last segment": ["corrupt", (disk) => disk.edit(LAST, () => Buffer.alloc(0))],
  "a last segment that is no segment": [
    "corrupt",
    (disk) => disk.edit(LAST, () => Buffer.from("once upon a time there was a file".repeat(9))),
  ],
  "a segment of a format to come": [
    "other-format",
    (disk) =>
      disk.edit(LAST, (bytes) => {
        bytes.writeUInt32BE(2, HEADER.format);
        return fixHeaderChecksum(bytes);
      }),
  ],
  "a segment under another's name": [
    "corrupt",
    async (disk) => {
      const bytes = Buffer.from((await disk.files.read(FIRST))!);
      disk.edit(MIDDLE, () => bytes);
    },
  ],
  "bad records before a later frame": [
    "corrupt",
    (disk, [, second]) => disk.edit(LAST, flipBit(second + INSIDE_RECORDS)),
  ],
  "a bad header before a later frame": [
    "corrupt",
    (disk, [first]) => disk.edit(LAST, flipBit(first + 2)),
  ],
  "bad records before a later frame whose records are torn": [
    "corrupt",
    (disk, [, second]) =>
      disk.edit(LAST, (bytes) => flipBit(second + INSIDE_RECORDS)(bytes.subarray(0, -1))),
  ],
  "a page of zeros before a later frame": [
    "corrupt",
    (disk, [first, , third]) => disk.edit(LAST, (bytes) => bytes.fill(0, first, third)),
  ],
  "the last frame twice": [
    "corrupt",
    (disk, [, , last]) => disk.edit(LAST, (bytes) => Buffer.concat([bytes, bytes.subarray(last)])),
  ],
  "a frame in the place of another": [
    "corrupt",
    (disk, [first, second]) =>
      disk.edit(LAST, (bytes) => Buffer.concat([bytes.subarray(0, first), bytes.subarray(second)])),
  ],
  "a frame that followed another one": [
    "corrupt",
    (disk, [, , last]) =>
      disk.edit(LAST, (bytes) => {
        const firstLsn = 8;
        const { bytes: frame } = encodeLogFrame(
          [bytes.subarray(last + FRAME_HEADER_BYTES)],
          firstLsn,
          WRONG_CHECKSUM,
          bytes.readUInt32BE(HEADER.salt),
        );
        return Buffer.concat([bytes.subarray(0, last), frame]);
      }),
  ],
  "a segment that followed another one": [
    "corrupt",
    (disk) =>
      disk.edit(MIDDLE, (bytes) => {
        bytes.writeUInt32BE(WRONG_CHECKSUM, HEADER.previousChecksum);
        return fixHeaderChecksum(bytes);
      }),
  ],
  "no bytes for a segment": ["misuse", () => ({ segmentBytes: 0 })],
  "no name": ["misuse", () => ({ node: "" })],
  "half a version": ["misuse", () => ({ version: 1.5 })],
};

test("openLog rejects each kind of damage with its code and message, and changes nothing", async () => {
  const lines: string[] = [];
  for (const [name, [code, damage]] of Object.entries(refusals)) {
    const disk = await copyTemplate();
    const options = await damage(disk, await frameOffsets(disk));
    const before = disk.paths();
    const error = await catchOpenError(disk, options ?? {});
    expect({ name, code: error.code }).toEqual({ name, code });
    expect(disk.paths(), "nothing was changed").toEqual(before);
    expect(disk.calls.filter(({ kind }) => kind !== "syncFolder")).toEqual([]);
    lines.push(`${name}: ${error.code}\n  ${error.message}\n`);
  }

  // Incarnations and checksums are random, so mask them.
  expectGolden("wal/refusals", lines.join("\n").replace(/\b([0-9a-f]{32}|[0-9a-f]{8})\b/g, "#"));
});
