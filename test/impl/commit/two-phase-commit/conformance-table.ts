// The conformance table of two-phase commit. Node a is the coordinator, and the others are stores.

import { commitConfig } from "../../../../impl/commit/two-phase-commit/config.ts";
import type { CommitSpec } from "../../../../impl/commit/two-phase-commit/conformance/abstraction.mapping.ts";
import {
  commitConstants,
  twoPhaseCommitMapping,
} from "../../../../impl/commit/two-phase-commit/conformance/view.mapping.ts";
import type { Command, Transfer } from "../../../../impl/commit/two-phase-commit/schema.ts";
import type { Site } from "../../../../impl/commit/two-phase-commit/state.ts";
import { PRESUMED, type Presumed } from "../../../../impl/commit/two-phase-commit/variants.ts";
import type { Chooser } from "../../../../impl/runtime/simulator/tape.ts";
import { twoPhaseCommitRecovery } from "../../../../specs/commit/two-phase-commit/recovery/two-phase-commit-recovery.ts";
import type { Table } from "../../kit/conformance-types.ts";
import { mappingWithStateView } from "../../kit/state-view.ts";
import {
  accountRef,
  accountsModel,
  type Balances,
  balance,
  nodeFor,
  commitWithAccounts as protocol,
  transfer,
} from "./accounts.ts";
import { flattenState } from "./flatten-state.ts";
import { findUnfinishedTransaction, findViolation } from "./invariants.ts";
import { drawTransfer } from "./workloads.ts";

type Constants = ReturnType<typeof commitConstants>;

const STORES = ["b", "c", "d"];

const withinOneStore = transfer("t", "b", "b2");
const betweenStores = transfer("t", "b", "c");
const overdraft = transfer("t", "b", "c", 11);
const withReadOnlyStore = { ...withinOneStore, provided: [{ ...accountRef("c"), atLeast: 3 }] };
/** Store d votes no, because it has no such account. */
const withThirdStore = { ...betweenStores, also: [{ ...accountRef("d3"), amount: 2 }] };

/** A row that compares the runs of one transfer with the spec. */
const followTransfer = (
  command: Transfer,
  presumed: Presumed,
  takesOverAfter: number | null = null,
) => {
  const constants = commitConstants({ presumed, takesOverAfter }, command);
  return {
    nodes: constants.participants + 1,
    config: { participants: STORES.slice(0, constants.participants), presumed, takesOverAfter },
    constants,
    clients: [[["a", command]]],
    takes: ["coordinatorTellsClient"],
  } as const;
};

/** Repeats rows for each variant of the protocol, and adds the variant to their names. */
const forEachVariant = <const Row>(
  createRows: (presumed: Presumed) => Record<string, Row>,
): Record<string, Row> =>
  Object.fromEntries(
    PRESUMED.flatMap((presumed) =>
      Object.entries(createRows(presumed)).map(([name, row]) => [
        `${name}, presumed ${presumed}`,
        row,
      ]),
    ),
  );

/** A row of random transfers and reads, with a checkpoint every few records. */
const randomCommands = (storeCount: number, presumed: Presumed, takesOverAfter: number | null) => {
  const participants = STORES.slice(0, storeCount);
  return {
    nodes: storeCount + 1,
    config: { participants, presumed, takesOverAfter, limits: { log: 6 } },
    next: (draw: Chooser, count: number): Command =>
      draw.chance(0.4)
        ? balance(participants[draw.choose(storeCount)])
        : drawTransfer(draw, `t${count}`, participants),
    to: nodeFor,
  };
};

export const table: Table<typeof protocol.schema, Site, Balances, Constants, CommitSpec> = {
  protocol,
  spec: twoPhaseCommitRecovery,
  mapping: (target, { nodes: [coordinator, ...participants], requests: [{ command }] }) => {
    const { presumed, transfer: takesOver } = target.constants as Constants;
    const config = commitConfig({
      coordinator,
      participants,
      presumed,
      takesOverAfter: takesOver ? 0 : null,
    });
    const tracked = { config, transfer: command as Transfer, tx: { start: 1, number: 1 } };
    return mappingWithStateView(twoPhaseCommitMapping(tracked)(target), flattenState);
  },
  config: { coordinator: "a", participants: ["b", "c"], takesOverAfter: null },
  model: accountsModel,
  findViolation,
  unsettled: findUnfinishedTransaction,

  explored: {
    "one transfer": { ...followTransfer(betweenStores, "abort"), requests: [[0, betweenStores]] },
    "a transfer and a reader": {
      nodes: 3,
      requests: [
        [0, betweenStores],
        [2, balance("c")],
      ],
    },
    "two transfers": {
      nodes: 3,
      requests: [
        [0, betweenStores],
        [0, transfer("u", "b", "c", 5)],
      ],
      large: true,
    },
    "an overdraft": {
      nodes: 3,
      requests: [
        [0, overdraft],
        [1, balance("b")],
      ],
    },
    "work without a resource manager": {
      nodes: 3,
      requests: [
        [0, { ...withinOneStore, type: "transaction", work: [{ store: "b", work: "order" }] }],
        [1, balance("b")],
      ],
    },
    ...forEachVariant((presumed) => ({
      "checkpoints and a crash": {
        nodes: 3,
        config: { presumed, limits: { log: 1 } },
        requests: [[0, betweenStores]],
        crashes: 1,
        large: true,
      },
    })),
  },

  toured: forEachVariant((presumed) => ({
    "the spec's steps with one store": {
      ...followTransfer(withinOneStore, presumed),
      requests: [[0, withinOneStore]],
      never: ["coordinatorReceivesNo"],
      crashes: 2,
      timers: 2,
      large: true,
    },
  })),

  followed: {
    "a timeout": {
      ...followTransfer(betweenStores, "abort"),
      timers: 1,
      takes: ["coordinatorTimesOut"],
    },
    "a takeover among three stores": {
      ...followTransfer(withThirdStore, "abort", 0),
      timers: 1,
      large: true,
    },
    ...forEachVariant((presumed) => ({
      "one store": {
        ...followTransfer(withinOneStore, presumed),
        crashes: 2,
        timers: 2,
        large: true,
      },
      "a no vote": {
        ...followTransfer(overdraft, presumed),
        takes: ["coordinatorReceivesNo"],
        crashes: 1,
      },
      "a read-only store": {
        ...followTransfer(withReadOnlyStore, presumed),
        crashes: 1,
        timers: 1,
        large: true,
      },
      "a duplicated message": {
        ...followTransfer(betweenStores, presumed),
        duplicates: 1,
      },
      "a crash": { ...followTransfer(betweenStores, presumed), crashes: 1, timers: 1, large: true },
      "a takeover": {
        ...followTransfer(betweenStores, presumed, 0),
        crashes: 1,
        timers: 1,
        allows: ({ action, args }: { action: string; args: object }) =>
          action !== "crash" || ("node" in args && args.node === "a"),
        large: true,
      },
      "many faults": {
        ...followTransfer(betweenStores, presumed, 1),
        crashes: 2,
        losses: 1,
        timers: 4,
        walks: 50,
        large: true,
      },
    })),
  },

  alsoSimulated: forEachVariant((presumed) => ({
    "two stores": { ...randomCommands(2, presumed, null), seeds: 2 },
    "three stores that take over": { ...randomCommands(3, presumed, 1), seeds: 2 },
  })),

  scripted: {
    "two transfers from one account": {
      nodes: 3,
      requests: [
        ["a", betweenStores],
        ["a", transfer("u", "b", "c2", 5)],
      ],
      script: (run) => {
        run.ask(0);
        run.ask(1);
        // Both transfers reach store b before it learns of a decision.
        run.settle(["a", "b", "c"], () => false, /Prepare/);
        run.settle(["a", "b", "c"]);
        run.requireAnswer(0);
      },
    },
    "an inquiry about a forgotten transaction": {
      nodes: 3,
      config: { presumed: "commit" },
      requests: [
        ["a", betweenStores],
        ["a", transfer("u", "b", "b2")],
        ["c", balance("c")],
      ],
      script: (run) => {
        run.ask(0);
        run.settle(["a", "b", "c"], () => run.isAnswered(0));
        run.lose(({ to }) => to === "c");
        run.settle(["a", "b"]);
        // The second transfer makes b forget the first, about which c is still in doubt.
        run.ask(1);
        run.settle(["a", "b"]);
        run.fire("c", "transaction");
        run.settle(["b", "c"]);
        run.settle(["a", "b", "c"]);
        run.ask(2);
        run.requireAnswer(2);
      },
    },
    "a Prepare that arrives after its transaction has ended": {
      nodes: 3,
      config: { presumed: "commit" },
      requests: [
        ["a", withinOneStore],
        ["a", transfer("u", "b", "b2", 5)],
        ["b", balance("b")],
      ],
      script: (run) => {
        const settleExceptPrepare = () => run.settle(["a", "b"], () => false, /Vote|Decision|Ack/);
        run.ask(0);
        run.sync("a");
        run.fire("a", "transaction");
        settleExceptPrepare();
        // The first transfer has timed out, and the second makes b forget that.
        run.ask(1);
        run.sync("a");
        run.deliver("a", "b", ({ id }) => id === "u");
        settleExceptPrepare();
        run.require(
          "the first Prepare arrives",
          run.deliver("a", "b", ({ id }) => id === "t"),
        );
        // If b has prepared it, an inquiry now gets the presumed outcome: commit.
        run.sync("b");
        run.fire("b", "transaction");
        run.settle(["a", "b"]);
        run.ask(2);
        run.requireAnswer(2);
      },
    },
    "the coordinator crashes before its first sync": {
      nodes: 3,
      requests: [
        ["a", withinOneStore],
        ["a", transfer("u", "b", "b2", 5)],
        ["b", balance("b")],
      ],
      script: (run) => {
        run.ask(0);
        // If Prepare has left already, the next transfer gets the id of a prepared transaction.
        run.deliver("a", "b");
        run.crash("a");
        run.restart("a");
        for (const request of [1, 2]) {
          run.ask(request);
          run.settle(["a", "b"]);
          run.requireAnswer(request);
        }
      },
    },
  },

  processes: {
    ...randomCommands(2, "abort", 1),
    module: new URL("./accounts.ts", import.meta.url),
    large: true,
  },

  mutants: {
    "a vote is sent before it is on disk": { mistake: { early: ["Vote"] }, foundBy: "a timeout" },
    "a decision is sent before it is on disk": {
      mistake: { early: ["Decision"] },
      foundBy: "a timeout",
    },
    "a store loses its new balances": {
      mistake: {
        apply: {
          prepared: (state, record, at) =>
            protocol.apply.prepared(state, { ...record, redo: [] }, at),
        },
      },
      foundBy: "simulated",
      seed: 1,
    },
  },
};
