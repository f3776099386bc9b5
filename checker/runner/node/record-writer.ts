// Turns the changes of a node into the lines of text that `createNode` gives to `save`, and back.
import type { Change, NodeCore } from "./node-core.ts";

/** The whole state is saved again once the records since then have this many characters more than it had. */
const SLACK_CHARACTERS = 65_536;

export class RecordWriter {
  readonly #core: NodeCore;
  #snapshotLength = 0;
  #lengthSinceSnapshot = 0;

  constructor(core: NodeCore) {
    this.#core = core;
  }

  /** Gives the node the records of its earlier runs. */
  replay(saved: readonly string[]): void {
    for (const [index, record] of saved.entries()) {
      this.#core.replay(parseRecord(record, index));
      if (index === 0) this.#snapshotLength = record.length;
      else this.#lengthSinceSnapshot += record.length;
    }
  }

  /** `changes` must be all that the node has made since the last call. */
  write(changes: readonly Change[]): { readonly record: string; readonly replacesAll: boolean } {
    const replacesAll = this.#lengthSinceSnapshot > this.#snapshotLength + SLACK_CHARACTERS;
    const record = JSON.stringify(replacesAll ? this.#core.snapshot() : changes);
    if (replacesAll) this.#snapshotLength = record.length;
    this.#lengthSinceSnapshot = replacesAll ? 0 : this.#lengthSinceSnapshot + record.length;
    return { record, replacesAll };
  }
}

const parseRecord = (record: string, index: number): Change[] => {
  try {
    const changes = JSON.parse(record);
    if (Array.isArray(changes)) return changes;
  } catch {
    // The error below says more than that of the parser.
  }
  throw new RangeError(
    `saved[${index}] is not a record that save was given. Pass each one whole, as a string.`,
  );
};
