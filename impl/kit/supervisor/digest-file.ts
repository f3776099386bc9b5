// Keeps the latest digest of each replica in a file beside the log, for replay-check.ts.
//
// The file only makes a restart stricter. So a node starts without it, ignores a damaged one, and does
// not wait for it before it answers a request.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { Lsn } from "../../runtime/core.ts";
import { replaceFile } from "../../runtime/wal/files.ts";
import { IDENTITY_FILE } from "../../runtime/wal/metadata.ts";
import { realFiles } from "../../runtime/wal/real-files.ts";
import { natural } from "../fields.ts";
import { type DigestStore, storedDigestField } from "./replay-check.ts";

/** The name starts with a dot, because the log rejects any other unknown file in its folder. */
const DIGEST_FILE = ".digests.json";

const fileFormat = z.object({
  format: z.literal(1),
  /** Identifies the log, since the dotfile may outlive it. */
  incarnation: z.string(),
  /** `lsn` is where the log ended when the digest was stored. */
  digests: z.array(storedDigestField.extend({ replica: z.string(), lsn: natural })),
});
type Entry = z.infer<typeof fileFormat>["digests"][number];

const readJson = (file: string): unknown => {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch {
    return undefined;
  }
};

export class DigestFile implements DigestStore {
  readonly #data: string;
  readonly #entries = new Map<string, Entry>();
  #incarnation: string | undefined;
  #getLsn: () => Lsn = () => 0;
  #isDirty = false;
  #writing: Promise<void> | undefined;

  constructor(data: string) {
    this.#data = data;
  }

  open(getLsn: () => Lsn): void {
    const identity = readJson(join(this.#data, IDENTITY_FILE));
    const file = fileFormat.safeParse(readJson(join(this.#data, DIGEST_FILE))).data;
    this.#incarnation = fileFormat
      .pick({ incarnation: true })
      .safeParse(identity).data?.incarnation;
    this.#getLsn = getLsn;
    this.#entries.clear();
    if (file === undefined || file.incarnation !== this.#incarnation) return;
    // After a crash, or in a copy of a running node's folder, the log may end before a digest. Other
    // commands can then take the place of the missing ones, so that digest must go for good.
    for (const entry of file.digests)
      if (entry.lsn <= getLsn()) this.#entries.set(entry.replica, entry);
    if (this.#entries.size < file.digests.length) this.#scheduleWrite();
  }

  getSlot: DigestStore["getSlot"] = (replica) => ({
    file: join(this.#data, DIGEST_FILE),
    stored: this.#entries.get(replica),
    save: (digest) => {
      if (digest === undefined) this.#entries.delete(replica);
      else this.#entries.set(replica, { replica, lsn: this.#getLsn(), ...digest });
      this.#scheduleWrite();
    },
  });

  /**
   * Runs the work that saves the last digests, and lets the rest of the program run in between.
   * Resolves when all digests have been written, or have failed to be.
   */
  async close(work: Iterable<void> = []): Promise<void> {
    for (const _ of work) await new Promise((resolve) => setImmediate(resolve));
    await this.#writing;
  }

  #scheduleWrite(): void {
    if (this.#incarnation === undefined) return;
    this.#isDirty = true;
    this.#writing ??= this.#write();
  }

  async #write(): Promise<void> {
    while (this.#isDirty) {
      this.#isDirty = false;
      const digests = [...this.#entries.values()];
      const text = JSON.stringify({ format: 1, incarnation: this.#incarnation, digests });
      await replaceFile(realFiles, this.#data, DIGEST_FILE, Buffer.from(text)).catch(() => {
        // The log reports a disk that is full or missing.
      });
    }
    this.#writing = undefined;
  }
}
