// A node that lacks entries which are gone gets the state instead, in pieces: each is on disk before the next is sent.
import { dictionary } from "../../kit/fields.ts";
import { entriesFrom, indexBefore, termAt } from "../../kit/log/log.ts";
import { restorePrototypes } from "../../kit/log/prototypes.ts";
import { withoutRings } from "../../kit/log/sessions.ts";
import {
  appendSlice,
  type LongJson,
  lengthOfLong,
  parseLong,
  sliceLong,
  stringifyLong,
} from "../../kit/long-json.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { type Configuration, configurationAt, type Member } from "./configuration.ts";
import { early, type Peer, type RaftNode, type RaftState, type Snapshot } from "./state.ts";

/** What the state machine is now stands for all entries that it has applied. */
const createSnapshot = ({ commitIndex: index, log, machine, answered }: RaftState): Snapshot => {
  const { members } = configurationAt(log.configurations, index);
  return {
    index,
    term: termAt(log, index),
    members,
    ...stringifyLong([machine, withoutRings(answered)]),
  };
};

// The leader.

export const sendSnapshotChunk = (node: RaftNode, id: string, peer: Peer): void => {
  const { state, config } = node;
  if (peer.isBusy) return;
  if (state.snapshot === null || state.snapshot.index < state.log.base.index)
    state.snapshot = createSnapshot(state);
  const { index, term: lastTerm, members } = state.snapshot;
  const { currentTerm: term, round } = state;
  // Whoever does not answer is not sent the same over and over.
  const piece = peer.silence > 1 ? "" : sliceLong(state.snapshot, peer.at, config.piece);
  const isLast = peer.at + piece.length === lengthOfLong(state.snapshot);
  const about = { term, round, index, lastTerm, members };
  node.send(
    id,
    { type: "InstallSnapshotRequest", ...about, at: peer.at, text: piece, isLast },
    early,
  );
  peer.isBusy = true;
  // Entries that were on their way do not matter any more.
  peer.sentIndex = 0;
};

/** Entries after a snapshot that are kept for nodes which catch up, in multiples of those kept anyway. */
const MAX_RETENTION_FACTOR = 100;

/**
 * The snapshot and all entries after it stay until those who needed it have caught up, or the next entries would be gone before they
 * have them. For a node that is away for long, or slower than the others, there will be another.
 */
export const releaseSnapshotIfUnused = (
  { state, self, config }: RaftNode,
  mostBeats: number,
): void => {
  if (state.snapshot === null) return;
  const kept = indexBefore(state.log, state.commitIndex, config.keep);
  const lags = ([id, peer]: [string, Peer]) =>
    id !== self && peer.nextIndex <= kept && peer.silence < mostBeats;
  const isWorthIt = state.kept <= (MAX_RETENTION_FACTOR + 1) * config.keep;
  if (isWorthIt && Object.entries(state.peers).some(lags)) return;
  state.snapshot = null;
  for (const id in state.peers) state.peers[id].at = 0;
};

// The receiver.

interface SnapshotChunk {
  readonly term: number;
  readonly index: number;
  readonly at: number;
  readonly text: string;
}

/** How many characters of this snapshot are there. */
export const receivedLength = (
  { received }: RaftState,
  { term, index }: Pick<SnapshotChunk, "term" | "index">,
): number => (received?.term === term && received.index === index ? lengthOfLong(received) : 0);

/** A log may begin amid the pieces of a snapshot, if a later one is complete: they count for nothing. */
export const applySnapshotChunk = (state: RaftState, piece: SnapshotChunk): void => {
  const { term, index, at, text } = piece;
  if (at === 0) state.received = { term, index, text };
  else if (state.received !== null && at === receivedLength(state, piece))
    appendSlice(state.received, text);
  else state.received = null;
};

export const installSnapshot = (
  state: RaftState,
  machine: AnyStateMachine,
  { index, term, members }: Pick<Snapshot, "index" | "term" | "members">,
): void => {
  if (state.received === null) return;
  const [held, answered] = parseLong(state.received) as [unknown, RaftState["answered"]];
  state.received = null;
  restoreFromSnapshot(
    state,
    { index, term, machine: restorePrototypes(machine.initial(), held), answered },
    { index, members },
  );
};

/** Entries after it stay, if they follow from it: this node may have told the leader that it has them. */
export const restoreFromSnapshot = (
  state: RaftState,
  {
    index,
    term,
    machine,
    answered,
  }: Pick<Snapshot, "index" | "term"> & { machine: unknown; answered: RaftState["answered"] },
  configuration: Configuration,
): void => {
  const { log } = state;
  const follows = termAt(log, index) === term;
  const later = follows ? log.configurations.filter((one) => one.index > index) : [];
  const entries = follows ? [...entriesFrom(log, index + 1)] : [];
  state.log = { base: { index, term }, entries, configurations: [configuration, ...later] };
  state.commitIndex = index;
  state.kept = 0;
  state.machine = machine;
  state.answered = restorePrototypes(dictionary(), answered) as RaftState["answered"];
};

// The log on disk.

/** Characters in a record. */
const MAX_CHUNK_RECORD_LENGTH = 262_144;

interface InstalledRecord {
  readonly type: "Installed";
  readonly index: number;
  readonly term: number;
  readonly members: readonly Member[];
}

/** Records that say the same as the state machine, and what has come of another's snapshot. */
export function* snapshotRecords(
  state: RaftState,
): Iterable<(SnapshotChunk & { readonly type: "Piece" }) | InstalledRecord> {
  const snapshot = createSnapshot(state);
  const { index, term, members } = snapshot;
  yield* chunkRecords({ ...snapshot, term: 0 });
  yield { type: "Installed", index, term, members };
  if (state.received !== null) yield* chunkRecords(state.received);
}

function* chunkRecords(
  snapshot: Pick<SnapshotChunk, "term" | "index"> & LongJson,
): Iterable<SnapshotChunk & { readonly type: "Piece" }> {
  const { term, index } = snapshot;
  const length = lengthOfLong(snapshot);
  for (let at = 0; at < length; ) {
    const piece = sliceLong(snapshot, at, MAX_CHUNK_RECORD_LENGTH);
    yield { type: "Piece", term, index, at, text: piece };
    at += piece.length;
  }
}

// Earlier releases exported this from here.
export { restorePrototypes as likewise };
