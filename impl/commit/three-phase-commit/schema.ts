// What the sites of three-phase commit say and know.
import { dictionary, interval, name, node, z } from "../../kit/fields.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import { schema } from "../../kit/schema.ts";

const transaction = name();
const siteState = z.enum(["working", "uncertain", "preCommitted", "committed", "aborted"]);
export type SiteState = z.infer<typeof siteState>;

export const threePhaseCommitSchema = schema({
  config: {
    heartbeat: interval(200, 200).describe("milliseconds between signs of life"),
    silence: interval(2_000, 2_000).describe(
      "milliseconds without one after which a site counts as crashed",
    ),
    patience: interval(3_000, 5_000).describe(
      "milliseconds after which the coordinator aborts if votes are missing",
    ),
  },
  messages: {
    Alive: {},
    /** This site has crashed, is back, and takes no part in the transaction any more. */
    Back: { transaction, state: siteState },
    Vote: { transaction, yes: z.boolean() },
    PreCommit: { transaction },
    Ack: { transaction },
    /** From a site that has taken over. */
    StateRequest: { transaction },
    State: { transaction, state: siteState },
    Decided: { transaction, state: siteState },
  },
  records: { Became: { transaction, state: siteState } },
  commands: { prepare: { transaction }, abort: { transaction } },
  results: { committed: {}, aborted: {} },
  timers: {
    heartbeat: {},
    silence: { node },
    patience: { transaction },
    askAgain: { transaction },
  },
});

export interface Transaction {
  /** On disk. Who is uncertain has voted yes, and does not know how the others voted. */
  state: SiteState;

  // Lost in a crash.
  /** This site has crashed since it voted: from then on it only learns the outcome. */
  isBack: boolean;
  /** Sites that have crashed since the transaction began, as far as this one knows. */
  crashed: string[];
  waiting: RequestId[];

  // Of a coordinator.
  votes: Record<string, boolean>;
  acks: string[];
  /** What the others have reported to a site that took over. Null as long as it has not asked. */
  states: Record<string, SiteState> | null;
}

export interface ThreePhaseCommitState {
  transactions: Record<string, Transaction>;
  /** Lost in a crash. */
  silent: string[];
}
export type ThreePhaseCommitNode = Node<typeof threePhaseCommitSchema, ThreePhaseCommitState>;

export const ensureTransaction = (
  state: ThreePhaseCommitState,
  transaction: string,
): Transaction => {
  state.transactions[transaction] ??= {
    ...{ state: "working", isBack: false, crashed: [...state.silent], waiting: [] },
    ...{ votes: dictionary(), acks: [], states: null },
  };
  return state.transactions[transaction];
};

export const isDecided = ({ state }: Pick<Transaction, "state">): boolean =>
  state === "committed" || state === "aborted";
