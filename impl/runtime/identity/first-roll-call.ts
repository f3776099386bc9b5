// Keeps a node that has created its log unasked from serving, until it has met each of its peers.
//
// `start` creates a log in any empty folder, so it cannot tell a new node from one whose volume is
// not mounted. Suppose that a, b and c have data, a is down, and b and c start on empty folders.
// Those two are a majority, and would found a second, empty cluster. Only a can tell, because it
// knows their real disks. So b and c wait for a, which then refuses both. In a new cluster, all three
// accept each other, and begin to serve.
//
// A majority would not do, as the example shows. roll-call.ts, which runs at every start, does not
// wait for a peer that is down.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isMatching, P } from "ts-pattern";
import type { NodeId } from "../core.ts";
import { replaceFile } from "../wal/files.ts";
import { realFiles } from "../wal/real-files.ts";

/**
 * Lists the peers that the node has met, and exists only while it waits for others. The name starts
 * with a dot, because the log rejects any other unknown file in its folder.
 */
const ROLL_CALL_FILE = ".roll-call.json";

/** The founders of a cluster rarely start at the same moment, so a short wait is no problem. */
const MAX_QUIET_BEATS = 20;

/** The reason for the wait goes into a refusal, which must fit into a small frame. */
const MAX_LISTED_PEERS = 10;

const isRollCallFile = isMatching({ format: 1, met: P.array(P.string) });

const writeMetPeers = (data: string, met: readonly NodeId[]): Promise<void> =>
  replaceFile(realFiles, data, ROLL_CALL_FILE, Buffer.from(JSON.stringify({ format: 1, met })));

/** Returns undefined if the folder's node does not wait. A damaged file makes it meet all again. */
export const readMetPeers = (data: string): readonly NodeId[] | undefined => {
  try {
    const json: unknown = JSON.parse(readFileSync(join(data, ROLL_CALL_FILE), "utf8"));
    return isRollCallFile(json) ? json.met : [];
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    return ["ENOENT", "ENOTDIR"].includes(code) ? undefined : [];
  }
};

/** Call this before the log exists, or a crash could leave a log that serves at once. */
export const beginFirstRollCall = (data: string): Promise<void> => writeMetPeers(data, []);

export const endFirstRollCall = async (data: string): Promise<void> => {
  await realFiles.remove(join(data, ROLL_CALL_FILE));
  await realFiles.syncFolder(data);
};

export interface FirstRollCallOptions {
  readonly self: NodeId;
  readonly data: string;
  /** The node's list of peers, which may include itself. */
  readonly peers: readonly NodeId[];
  /** Called if the folder cannot be written. */
  fail(error: unknown): void;
}

export class FirstRollCall {
  readonly #options: FirstRollCallOptions;
  readonly #met: Set<NodeId>;
  readonly #answeredBy = new Set<NodeId>();
  readonly #calledBy = new Set<NodeId>();
  #writing = Promise.resolve();
  #isClosed = false;
  #beats = 0;
  #resolveDone = (): void => undefined;
  /** Resolves once the folder records that all peers were met, unless the node stops first. */
  readonly done: Promise<void> = new Promise((resolve) => {
    this.#resolveDone = resolve;
  });

  /** `met` has the peers that the node met before this start. */
  constructor(options: FirstRollCallOptions, met: readonly NodeId[]) {
    this.#options = options;
    this.#met = new Set(met);
    // The list of peers may have become shorter.
    if (this.#listMissing().length === 0) this.#save();
  }

  /** Reports a peer that has accepted this node's call, and so has no objection to its disk. */
  noteAnswered(peer: NodeId): void {
    this.#answeredBy.add(peer);
    this.#noteIfMet(peer);
  }

  /** Reports a peer whose call this node has accepted. */
  noteCalled(peer: NodeId): void {
    this.#calledBy.add(peer);
    this.#noteIfMet(peer);
  }

  /**
   * A meeting takes both calls, so that it counts for both sides. Otherwise one founder could serve
   * and stop, while another still waits for it.
   */
  #noteIfMet(peer: NodeId): void {
    if (!this.#answeredBy.has(peer) || !this.#calledBy.has(peer)) return;
    if (!this.#listMissing().includes(peer)) return;
    this.#met.add(peer);
    this.#save();
  }

  #save(): void {
    if (this.#isClosed) return;
    const { data, fail } = this.#options;
    const met = [...this.#met];
    const isComplete = this.#listMissing().length === 0;
    const write = async (): Promise<void> => {
      await (isComplete ? endFirstRollCall(data) : writeMetPeers(data, met));
      if (isComplete && !this.#isClosed) this.#resolveDone();
    };
    this.#writing = this.#writing.then(write).catch(fail);
  }

  #listMissing(): NodeId[] {
    const { self, peers } = this.#options;
    return peers.filter((peer) => peer !== self && !this.#met.has(peer));
  }

  /** Names the peers that the node has yet to meet. */
  formatMissing(): string {
    const missing = this.#listMissing().sort();
    const unlisted = missing.splice(MAX_LISTED_PEERS).length;
    return `${missing.join(", ") || "all peers"}${unlisted > 0 ? ` and ${unlisted} more` : ""}`;
  }

  describeWait(): string {
    return `node ${this.#options.self} began on an empty folder, and serves nobody until it has met ${this.formatMissing()}`;
  }

  /** Call this at each heartbeat. Returns an alarm at the first one for which there is one. */
  noteBeat(): string | undefined {
    return ++this.#beats === MAX_QUIET_BEATS ? this.findAlarm() : undefined;
  }

  findAlarm(): string | undefined {
    if (this.#beats < MAX_QUIET_BEATS || this.#listMissing().length === 0) return undefined;
    const missing = this.formatMissing();
    return (
      `${this.describeWait()}. If this node has run before, ${this.#options.data} is not its folder: stop it, and check that its volume is mounted. ` +
      `If the cluster is new, start ${missing}. Only if a new cluster must begin without ${missing}, start this node once with \`initialise: true\``
    );
  }

  /** Resolves when nothing more is written to the folder. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#writing;
  }
}
