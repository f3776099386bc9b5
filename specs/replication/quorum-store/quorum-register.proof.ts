/**
 * Why a read of quorum-register.ts sees every write that was acknowledged before it began, for all N, W and R with W + R > N.
 * The operations are fixed: two writes and a read, each by its own client. Run it with `quorate prove quorum-register`.
 *
 * A replica's copy only gets newer. So once a write is acknowledged, W replicas hold it or something newer for good. Take a read
 * that begins later. While its copy is older than that write, none of these W replicas has answered it. At most N - W others
 * can have, which is less than R. So the read cannot end its query until it has that write or a newer one.
 *
 * The other lemmas say that each copy has the version of the write that created it.
 */
import type { AnySpec, Id, Instance, Proof, Read } from "../../language/index.ts";
import { instancesOf } from "../../language/index.ts";
import { operationsOf, type PlainQuorumRegister, plainQuorumRegister } from "./quorum-register.ts";

type Spec = ReturnType<typeof plainQuorumRegister>;
type State = Read<Spec["state"]>;
type Op = Id<"operation">;
type Copy = State["operation"][Op]["copy"];

const isIn = (s: State, op: Op, phase: State["operation"][Op]["phase"]) => s.operation[op].phase === phase;
const isSame = (one: Copy, other: Copy) =>
  one.counter === other.counter && one.writer === other.writer && one.value === other.value;

const lemmas = ({ state }: Spec, { clients, write }: PlainQuorumRegister) => {
  const Replica = state.replica.keys;
  const { Operation, isWrite, isNewer, nothing } = operationsOf(clients);
  const [firstWrite, secondWrite, theRead] = Operation.values;
  const hasVersion = (s: State, op: Op) => isWrite(op) && (isIn(s, op, "storing") || isIn(s, op, "done"));
  const wasWritten = (s: State, copy: Copy) =>
    copy.value === null ? isSame(copy, nothing) : hasVersion(s, copy.value) && isSame(copy, s.history.written[copy.value]);
  const isSeenOrAhead = (s: State, op: Op) => {
    const { phase, copy, answered } = s.operation[theRead];
    const written = s.history.written[op];
    if (phase === "waiting" || phase === "done" || !s.history.observed[theRead].after.has(op) || !isNewer(written, copy))
      return true;
    return phase === "asking" && Replica.count((r) => !answered.has(r) && !isNewer(written, s.replica[r].copy)) >= write;
  };

  return {
    /** The history agrees with the phases of the operations, and nobody answers one that has not begun. */
    phases: (s: State) =>
      Operation.every((op) => {
        const { result, after } = s.history.observed[op];
        return (
          (result.type !== "None") === isIn(s, op, "done") &&
          after.every((other) => isIn(s, other, "done")) &&
          (result.type !== "Value" || result.value === null || hasVersion(s, result.value)) &&
          (!isIn(s, op, "waiting") || s.operation[op].answered.size === 0)
        );
      }),

    /** A write stores the version that the history has, whose counter is at most the number of versions so far. */
    versions: (s: State) =>
      Operation.every((op) => {
        const written = s.history.written[op];
        if (!hasVersion(s, op)) return isSame(written, nothing);
        const versionCount = Operation.count((other) => hasVersion(s, other));
        return written.counter <= versionCount && (isIn(s, op, "done") || isSame(s.operation[op].copy, written));
      }),

    /** Every copy is the initial one, or that of a write. */
    copiesWereWritten: (s: State) =>
      Replica.every((r) => wasWritten(s, s.replica[r].copy)) && Operation.every((op) => wasWritten(s, s.operation[op].copy)),

    /** A replica that has acknowledged a copy holds it or a newer one. */
    storedIsKept: (s: State) =>
      Operation.every(
        (op) =>
          !isIn(s, op, "storing") || s.operation[op].answered.every((r) => !isNewer(s.operation[op].copy, s.replica[r].copy)),
      ),

    /** If the read must see the first write and has not yet, W replicas that could tell it have still to answer. */
    firstIsSeenOrAhead: (s: State) => isSeenOrAhead(s, firstWrite),

    /** The same holds for the second write. One lemma for both is too hard for the solver. */
    secondIsSeenOrAhead: (s: State) => isSeenOrAhead(s, secondWrite),
  };
};

const proof: Proof<Spec, PlainQuorumRegister> = {
  properties: ["readsSeeAcknowledged", "acknowledgedIsKept"],
  assuming: ({ replicas, write, read }) => write + read > replicas,
  lemmas,
  premises: {
    "*": ["phases", "versions"],
    phases: ["copiesWereWritten"],
    versions: ["copiesWereWritten"],
    copiesWereWritten: [],
    storedIsKept: [],
    acknowledgedIsKept: ["storedIsKept"],
    firstIsSeenOrAhead: { uses: [], actions: { clientAsks: ["acknowledgedIsKept"] } },
    secondIsSeenOrAhead: { uses: [], actions: { clientAsks: ["acknowledgedIsKept"] } },
    readsSeeAcknowledged: ["copiesWereWritten", "firstIsSeenOrAhead", "secondIsSeenOrAhead"],
  },
};

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    plainQuorumRegister,
    { replicas: 2, write: 2, read: 1, clients: [["write"], ["write"], ["read"]] },
    { name: "proof", proof },
  ),
];
