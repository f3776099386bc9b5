/**
 * Replacement in a quorum register: a replica loses its disk, and catches up before it counts toward quorums again.
 *
 * Recovery takes two rounds. First, all clients stop counting the replica's acknowledgments. Every write completed by then is
 * stored on W - 1 other replicas. Second, N - W + 1 other replicas report their copies, and they include one of those. A single
 * round is not enough: a write could reach a replica that has already reported, and then complete by counting the lost disk's
 * acknowledgment.
 *
 * Source:     All actions of quorum-register.ts are included. For why reading from a quorum is not enough, see Michael, Ports,
 *             Sharma and Szekeres, "Recovering Shared Objects Without Stable Storage", DISC 2017.
 * Added:      The two rounds of recovery are our own procedure. ABD has no recovery from a lost disk.
 * Simplified: One disk is lost, once. All clients stop counting the lost disk in one step, which stands for the moment when the
 *             last of them has been told. The recovering replica receives its copies as late messages. A request or answer that
 *             its node sent before the loss never arrives after the first round, which the transport must ensure.
 */
import { oneOf, optional, type Read, record, setOf, spec } from "../../language/index.ts";
import { initOf } from "../../variant.ts";
import { operationsOf, plainQuorumRegister } from "./quorum-register.ts";
import { type QuorumRegister, quorumRegister } from "./quorum-register-faults.ts";

export const quorumReplacement = (given: QuorumRegister) => {
  const constants = { ...given, late: true };
  const register = quorumRegister(constants);
  const { nothing, isNewer } = operationsOf(constants.clients);
  const { replicaAnswers, replicaStores } = register.actions;
  const Replica = register.state.replica.keys;
  const Operation = register.state.operation.keys;
  const Copy = register.state.replica.values.fields.copy;
  const needed = Math.min(constants.replicas - 1, constants.replicas - constants.write + 1);

  const state = {
    ...register.state,
    lost: record({
      replica: optional(Replica),
      phase: oneOf("none", "fencing", "recalling", "joined"),
      /** The copy that was on the lost disk, kept as long as clients may still count it. */
      held: Copy,
      /** The newest copy that the other replicas have reported. */
      copy: Copy,
      told: setOf(Replica),
    }),
  };
  type State = Pick<Read<typeof state>, "lost">;
  const counts = (s: State, r: (typeof Replica.values)[number]) => s.lost.replica !== r || s.lost.phase === "joined";

  return spec({
    name: "quorum-replacement",

    state,

    init: {
      ...initOf(plainQuorumRegister(constants)),
      replica: { up: true, copy: nothing },
      messages: [],
      lost: { replica: null, phase: "none", held: nothing, copy: nothing, told: [] },
    },

    actions: {
      ...register.actions,

      replicaAnswers: {
        params: { op: Operation, r: Replica },
        by: "r",
        guard: { ...replicaAnswers.guard, counts: (s, { r }) => counts(s, r) },
        effect: (s, args) => replicaAnswers.effect(s, args),
      },

      /** A reader treats a response with the copy as an acknowledgment, so the lost disk counts until the first round ends. */
      replicaStores: {
        params: { op: Operation, r: Replica },
        by: "r",
        guard: {
          ...replicaStores.guard,
          counts: (s, { op, r }) => counts(s, r) || (s.lost.phase === "fencing" && !isNewer(s.operation[op].copy, s.lost.held)),
        },
        effect: (s, { op, r }) => {
          if (counts(s, r)) replicaStores.effect(s, { op, r });
          else s.operation[op].answered.add(r);
        },
      },

      replicaLosesDisk: {
        role: "fault",
        params: { r: Replica },
        environment: true,
        guard: (s) => s.lost.phase === "none",
        effect: (s, { r }) => {
          s.lost.replica = r;
          s.lost.phase = "fencing";
          s.lost.held = s.replica[r].copy;
          s.replica[r].copy = nothing;
        },
      },

      clientsForget: {
        guard: (s) => s.lost.phase === "fencing",
        effect: (s) => {
          for (const op of Operation.values)
            if (s.operation[op].phase === "storing") s.operation[op].answered.remove(s.lost.replica!);
          s.lost.phase = "recalling";
          s.lost.held = nothing;
        },
      },

      replicaTells: {
        params: { r: Replica },
        by: "r",
        guard: {
          fenced: (s) => s.lost.phase === "recalling",
          asked: (s, { r }) => s.lost.replica !== r && !s.lost.told.has(r),
        },
        effect: (s, { r }) => {
          s.lost.told.add(r);
          if (isNewer(s.replica[r].copy, s.lost.copy)) s.lost.copy = s.replica[r].copy;
        },
      },

      replicaJoins: {
        guard: {
          fenced: (s) => s.lost.phase === "recalling",
          heard: (s) => s.lost.told.size >= needed,
          caughtUp: (s) => Replica.every((r) => counts(s, r) || !isNewer(s.lost.copy, s.replica[r].copy)),
        },
        effect: (s) => {
          s.lost.phase = "joined";
          s.lost.copy = nothing;
          s.lost.told.clear();
        },
      },
    },

    invariants: {
      /** A read that starts after a write was acknowledged returns that write or a newer one. */
      readsSeeAcknowledged: (s) => register.invariants!.readsSeeAcknowledged(s),

      /** Once the replica has rejoined, at least W replicas hold each acknowledged write or a newer one. */
      acknowledgedIsKept: (s) => s.lost.phase !== "joined" || register.invariants!.acknowledgedIsKept(s),
    },

    witnesses: {
      replaced: (s) => s.lost.phase === "joined" && Operation.every((op) => s.operation[op].phase === "done"),
    },

    terminal: (s) => Operation.every((op) => s.operation[op].phase === "done"),
  });
};
