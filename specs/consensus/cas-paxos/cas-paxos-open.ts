/**
 * CAS Paxos with open clients: any operation may start at any time, expect any value, and use any unused ballot.
 *
 * cas-paxos.ts fixes in advance which client owns each ballot and what each compare-and-set expects. Here nothing is fixed but
 * the kinds of the operations, so this spec can follow a cluster in which every node proposes for many clients, and skips
 * ballots after a restart. Safety needs only that no ballot is used twice.
 *
 * Source:     cas-paxos.ts, whose acceptors, phase 2 and properties are used unchanged.
 * Simplified: As in `cas-paxos`, but each operation has a client of its own. An operation whose proposer crashes or gives up
 *             stays pending.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { planOf } from "../../histories/plan.ts";
import { callOf, casHistory } from "../../histories/register-history.ts";
import { type Id, instance, type Read, refinement, spec, subsets, when } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { linearizableRegister } from "../linearizable-register.ts";
import { buildCasPaxos, type Requests } from "./cas-paxos.ts";

export interface CasPaxosOpen {
  readonly nodes: number;
  readonly operations: readonly ("get" | "put" | "cas")[];
  readonly ballots: number;
  /** The most messages that are ever sent. Needed if more than 512 are possible. */
  readonly maxMessages?: number;
  /** Also checks that the protocol refines linearizable-register.ts. */
  readonly refines?: boolean;
  /** Checks liveness, assuming that a majority of the nodes keeps answering. */
  readonly live?: boolean;
}

const planOperations = (operations: CasPaxosOpen["operations"]) => {
  for (const kind of operations) expectOneOf("operations", kind, ["get", "put", "cas"]);
  return planOf(operations.map((kind) => [kind]));
};

export const casPaxosOpen = ({ operations, ...constants }: CasPaxosOpen) =>
  buildCasPaxosOpen(constants, { ...planOperations(operations), writtenBy: (op) => op });

/** Builds the spec for any requests, so that both variants and the proof have the same actions. */
export const buildCasPaxosOpen = ({ refines = false, ...constants }: Omit<CasPaxosOpen, "operations">, requests: Requests) => {
  // The owners of the ballots matter only to the two guards that are replaced below.
  const planned = buildCasPaxos(constants, requests, () => true);
  const { retry, accept } = planned.actions;
  const Node = planned.state.node.keys;
  const Operation = planned.state.proposal.keys;
  const { accepted: Ballot, value: Value } = planned.state.node.values.fields;
  const { Client, clientOf, kindOf, writtenBy } = requests;
  const observed = casHistory({ of: Operation, by: Client, value: Value });
  type State = Omit<Read<typeof planned.state>, "history">;
  type Attempt = { op: Id<"operation">; ballot: number };

  const isNewer = (s: State, { op, ballot }: Attempt) => ballot > s.proposal[op].ballot;
  const isUnused = (s: State, { ballot }: Attempt) => !s.messages.has({ type: "Prepare", ballot });

  const register = instance(linearizableRegister, { operations: Operation.size, values: Operation.size });
  /** The register numbers operations and values from 1, and its 0 is the empty value. */
  const numberOf = (op: Id<"operation"> | null) => (op === null ? 0 : Operation.values.indexOf(op) + 1);
  const toRegister = (s: Read<typeof planned.state>) => ({
    clients: (number: number) => {
      const op = Operation.values[number - 1];
      const { call, result, after } = s.history.observed[op];
      if (call.type === "None") return observed.empty;
      return {
        client: number,
        call: callOf(call.type, call.type === "cas" ? numberOf(call.expected) : 0, numberOf(writtenBy(op, s))),
        result: result.type === "None" ? result : { type: result.type, value: numberOf(result.value) },
        after: [...after].map(numberOf),
      };
    },
  });

  const open = spec({
    name: "cas-paxos-open",

    state: planned.state,

    symmetric: constants.live ? [] : [Node],

    init: initOf(planned),

    actions: {
      ...planned.actions,

      prepare: {
        params: { op: Operation, ballot: Ballot, expected: Value },
        guard: {
          waiting: (s, { op }) => s.proposal[op].phase === "waiting",
          onlyCasExpects: (s, { op, expected }) => kindOf(op, s) === "cas" || expected === null,
          isNewer,
          isUnused,
        },
        effect: (s, { op, ballot, expected }) => {
          s.proposal[op].phase = "prepare";
          s.proposal[op].ballot = ballot;
          s.proposal[op].expected = expected;
          s.messages.add({ type: "Prepare", ballot });
          observed.invoke(s.history.observed, op, clientOf(op), callOf(kindOf(op, s), expected, writtenBy(op, s)));
        },
      },

      retry: {
        params: { op: Operation, ballot: Ballot },
        guard: { ...retry.guard, isNewer, isUnused },
        effect: (s, args) => retry.effect(s, args),
      },

      /** The size of the quorum is a named condition, so that a report can say which rule an implementation broke. */
      accept: {
        params: { op: Operation, majority: subsets(Node) },
        guard: { isMajority: (_, { majority }) => majority.length * 2 > Node.size, ...accept.guard },
        effect: (s, args) => accept.effect(s, args),
      },
    },

    fairness: { ...planned.fairness },

    refines: { linearizableRegister: when(refines, refinement(register, toRegister)) },
  });

  return variantOf(planned, open);
};

casPaxosOpen.followDefaults = { ballots: 200, maxMessages: 5_000 };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
casPaxosOpen.followOptions = { invariants: "end" } as const;

export interface CasPaxosWithValues extends Pick<CasPaxosOpen, "nodes" | "operations" | "ballots" | "maxMessages" | "refines"> {
  /** The value that each operation writes: a number below that of the operations, or null to delete the value. */
  readonly writes: readonly (number | null)[];
}

/** The variant in which operations can delete the value, or write the same one. The operations' ids serve as the values. */
export const casPaxosWithValues = ({ operations, writes, ...constants }: CasPaxosWithValues) => {
  const plan = planOperations(operations);
  const { values } = plan.Operation;
  const writtenBy = (op: Id<"operation">) => {
    const number = writes[values.indexOf(op)];
    return number === null ? null : values[number];
  };
  return buildCasPaxosOpen(constants, { ...plan, writtenBy });
};
