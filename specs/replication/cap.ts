/**
 * CAP: a register with a copy at two sites, between which the network fails. Each client can reach one site alone.
 *
 * There are two ways out. Where all operations go through a leader, the other site forwards what it is asked, and has no answer
 * while the network is down: the register is linearizable, but not available. Where each site answers from its own copy, and
 * tells the other when it can, each client has its answer, but may read what is out of date.
 *
 * Source:     Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web
 *             Services", SIGACT News 33(2), 2002, theorem 1.
 * Simplified: While the network is up, a site forwards an operation, or updates the other's copy, in one step. There is one
 *             value to be written, so that copies need no version.
 */
import { planOf } from "../histories/plan.ts";
import { registerClients } from "../histories/register-clients.ts";
import { boolean, eventuallyAlways, type Id, ids, mapOf, oneOf, type Read, record, spec, when } from "../language/index.ts";

export interface Cap {
  readonly design: "leader only" | "any replica";
  /** What is asked for: it cannot be both where the network fails. */
  readonly promises: "linearizable" | "available" | "both";
  /** The network between the sites can fail, for any time. */
  readonly partitions: boolean;
  /** What the client at each site does, one operation after the other. */
  readonly clients: readonly (readonly ("read" | "write")[])[];
}

export const cap = (constants: Cap) => {
  const leaderOnly = constants.design === "leader only";
  const plan = planOf(constants.clients);
  const { Client, Operation, clientOf, kindOf, before } = plan;
  const Site = ids("site", constants.clients.length);
  const [leader] = Site.values;
  const Value = oneOf("old", "new");
  /** The site that a client can reach. */
  const siteOf = (op: Id<"operation">) => Site.values[Client.values.indexOf(clientOf(op))];

  const clients = registerClients(plan, Value, "old");

  const state = {
    site: mapOf(Site, record({ value: Value })),
    connected: boolean,
    operation: mapOf(Operation, record({ phase: oneOf("waiting", "asked", "answered") })),
    ...clients.state,
  };
  type State = Read<typeof state>;

  const isAnswered = (s: Pick<State, "operation">, op: Id<"operation">) => s.operation[op].phase === "answered";

  return spec({
    name: "cap",

    state,

    init: {
      site: { value: "old" },
      connected: true,
      operation: { phase: "waiting" },
      ...clients.init,
    },

    actions: {
      clientAsks: {
        params: { op: Operation },
        guard: (s, { op }) => s.operation[op].phase === "waiting" && before(op).every((other) => isAnswered(s, other)),
        effect: (s, { op }) => {
          s.operation[op].phase = "asked";
          clients.invoke(s, op, "new");
        },
      },

      /** The answer comes from the copy of the site `from`. A write reaches all copies that it can, before it is answered. */
      siteAnswers: {
        params: { op: Operation, from: Site },
        by: ({ op }) => siteOf(op),
        guard: {
          asked: (s, { op }) => s.operation[op].phase === "asked",
          responsible: (_s, { op, from }) => from === (leaderOnly ? leader : siteOf(op)),
          reachable: (s, { op, from }) => s.connected || from === siteOf(op),
        },
        effect: (s, { op, from }) => {
          s.operation[op].phase = "answered";
          if (kindOf(op) === "write") {
            for (const site of Site) if (s.connected || site === from) s.site[site].value = "new";
          }
          clients.respond(s, op, s.site[from].value);
        },
      },

      networkFails: {
        when: constants.partitions,
        environment: true,
        guard: (s) => s.connected,
        effect: (s) => {
          s.connected = false;
        },
      },

      /** The sites tell one another at once what was written meanwhile. */
      networkRecovers: {
        when: constants.partitions,
        environment: true,
        guard: (s) => !s.connected,
        effect: (s) => {
          s.connected = true;
          if (Site.some((site) => s.site[site].value === "new")) for (const site of Site) s.site[site].value = "new";
        },
      },
    },

    invariants: {
      linearizable: when(constants.promises !== "available", clients.linearizable),
    },

    // A site answers at last if it could again and again. The network need never recover.
    fairness: { siteAnswers: { strong: ["op"] } },

    liveness: {
      /** Every operation is answered at last, whatever the network does. */
      available: when(
        constants.promises !== "linearizable",
        eventuallyAlways((s) => Operation.every((op) => s.operation[op].phase !== "asked")),
      ),
    },

    witnesses: {
      allAnswered: (s) => Operation.every((op) => isAnswered(s, op)),
      /** A site has taken a write while it was cut off. */
      copiesDiffer: when(constants.partitions, (s) => Site.some((a) => Site.some((b) => s.site[a].value !== s.site[b].value))),
    },

    terminal: (s) => Operation.every((op) => isAnswered(s, op)) || !s.connected,
  });
};
