/**
 * Slot migration with resending: every migration ends, although any message may be lost.
 *
 * In slot-migration.ts, a message that was sent once may arrive at any later time. That stays so here, but nothing makes it
 * arrive. Only what is resent gets through in the end: the old owner repeats its latest request, and the new owner answers every
 * copy. An answer can be lost too.
 *
 * Source:     As for slot-migration.ts.
 * Simplified: A lost request is no step. At most one answer to a resent request is on its way to each node.
 */
import type { GuardState, Id } from "../../language/index.ts";
import { leadsTo, mapOf, optional, spec, variants } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { ABSENT, slotMigration as plainSlotMigration, type SlotMigration } from "./slot-migration.ts";

export interface SlotResending extends SlotMigration {
  /** Adds resending, and checks that every migration ends. */
  readonly resends?: boolean;
}

export const slotResending = (constants: SlotResending) => {
  const plain = plainSlotMigration(constants);
  const { sendKey, beginImport, storeKey, takeOver, learnOwner } = plain.actions;
  const { owner: Node, move: Move, count: Count, data: Data } = plain.state.node.values.fields;
  const Key = Data.keys;

  const Answer = variants({ Imported: { move: Move, count: Count }, Owner: { move: Move, owner: Node } });
  const state = { ...plain.state, answer: mapOf(Node, optional(Answer)) };
  type State = GuardState<typeof state>;
  type Exchange = { readonly n: Id<"node">; readonly from: Id<"node"> };

  const resends =
    (role: "offers" | "exports") =>
    (s: State, { n, from }: Exchange) =>
      s.node[from].role === role && s.node[from].peer === n && s.answer[from] === null;
  const isOnItsWay = (s: State, { n }: { n: Id<"node"> }) => s.answer[n] !== null;
  const isMigrating = (s: State) => Node.some((n) => s.node[n].role !== "idle");

  const withResending = spec({
    name: "slot-migration",

    state,

    init: { ...initOf(plain), answer: null },

    boundConditions: ["room"],

    actions: {
      ...plain.actions,

      /** An offer proves that the previous migration has ended, and that its sender is the owner. */
      answerImport: {
        params: { n: Node, from: Node },
        by: "n",
        guard: { isResent: resends("offers") },
        effect: (s, { n, from }) => {
          const ended = s.node[from].move;
          if (ended > s.node[n].move) learnOwner.effect(s, { n, m: { type: "Owner", move: ended, owner: from } });
          if (s.node[n].role === "idle") beginImport.effect(s, { n, m: { type: "Import", to: n, move: ended + 1 } });
          s.answer[from] = { type: "Imported", move: ended + 1, count: s.node[n].count };
        },
      },

      /** The answer is the current count, or the owner once the migration has ended. */
      answerKey: {
        params: { n: Node, from: Node },
        by: "n",
        guard: { isResent: resends("exports") },
        effect: (s, { n, from }) => {
          const [m] = s.messages.where({ type: "Key", move: s.node[from].move + 1, count: s.node[from].count });
          if (m.move > s.node[n].move && m.count === s.node[n].count)
            (m.key === null ? takeOver : storeKey).effect(s, { n, m });
          const { move, owner, count } = s.node[n];
          s.answer[from] = m.move > move ? { type: "Imported", move: m.move, count } : { type: "Owner", move, owner };
        },
      },

      /** `key` is the one that the old owner sends next, if the answer is the one that it waits for. */
      receiveAnswer: {
        params: { n: Node, key: optional(Key) },
        by: "n",
        guard: {
          isOnItsWay,
          isRemaining: (s, { n, key }) => {
            const { data, inFlight } = s.node[n];
            const remaining = Key.filter((k) => data[k] !== ABSENT && k !== inFlight);
            return key === null ? remaining.length === 0 : remaining.includes(key);
          },
        },
        effect: (s, { n, key }) => {
          const m = s.answer[n]!;
          const { move, role, count } = s.node[n];
          if (m.type === "Owner" && m.move > move) learnOwner.effect(s, { n, m });
          if (m.type === "Imported" && m.move === move + 1 && (role === "offers" || m.count > count))
            sendKey.effect(s, { n, m, key });
          s.answer[n] = null;
        },
      },

      loseAnswer: {
        role: "fault",
        environment: true,
        params: { n: Node },
        guard: { isOnItsWay },
        effect: (s, { n }) => {
          s.answer[n] = null;
        },
      },
    },

    fairness: { answerImport: { weak: ["from"] }, answerKey: { weak: ["from"] }, receiveAnswer: { strong: ["n"] } },

    liveness: {
      /** Every migration ends, at both of its nodes. */
      migrationsEnd: leadsTo(isMigrating, (s) => !isMigrating(s)),
    },
  });

  return variantOf(plain, withResending);
};

/** Builds the form that the constants select. Its type has only what both forms share. */
export const slotMigration = (constants: SlotResending): ReturnType<typeof plainSlotMigration> =>
  constants.resends ? (slotResending(constants) as never) : plainSlotMigration(constants);
