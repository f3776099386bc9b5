// The sources of a package that publishes a spec with declarations, and of a program that uses it.

/** This spec uses every type of the language, so that its declarations must name them all. */
export const publishedSpec = `import {
  boolean, crashes, duplicates, eventually, forEach, ghost, ids, implies, instance, leadsTo, listOf, loses, majorities, mapOf,
  mutant, oneOf, optional, ordered, orderedIds, range, record, refinement, sentMessages, setOf, spec, subsets, tuple, unordered,
  variants, when,
} from "quorate";

export const Level = oneOf("low", "high");
export const Place = orderedIds("place", 3);
export const network = unordered({ between: Place, messages: { Ask: {}, Grant: { n: range(0, 2) } }, atMost: 2 });
export const queues = ordered({ between: Place, messages: { Ask: {} }, atMost: 2 });
export const sent = sentMessages({ Vote: { level: Level } });
export const log = listOf(variants({ Put: { key: Level }, Get: {} }), { atMost: 2 });

/** A helper that returns nothing. */
const raise = (counter: { n: number }) => {
  counter.n = 1 - counter.n;
};

export const upper = instance(
  () =>
    spec({ name: "upper", state: { n: range(0, 1) }, init: { n: 0 }, actions: { raise: { effect: (s) => raise(s) } } }),
  {},
);

export const lock = (constants: { clients: number }) => {
  const Client = ids("client", constants.clients);
  const client = mapOf(Client, record({ holds: boolean, up: boolean, past: ghost({ asked: boolean }), votes: setOf(Client) }));
  return spec({
    name: "lock",
    state: {
      client, network, queues, sent, log, n: range(0, 1), holder: optional(Client), pair: tuple(Client, Level),
      quorum: majorities(Client), some: subsets(Client), history: ghost({ seen: setOf(tuple(Client, boolean)) }),
    },
    init: {
      client: { holds: false, up: true, past: { asked: false }, votes: [] },
      network: [], queues: [], sent: [], log: [], n: 0, holder: null, pair: [Client.values[0], "low"],
      quorum: Client.values, some: [], history: { seen: [] },
    },
    actions: {
      acquire: {
        params: { c: Client, level: ["low", "high"], log },
        guard: (s, { c }) => Client.every((other) => !s.client[other].holds) && s.client[c].up,
        effect: (s, { c }) => {
          if (!s.client[c].up) return;
          s.client[c].holds = true;
        },
      },
      receive: { params: { m: network.any("Ask") }, effect: (s, { m }) => s.network.consume(m) },
      lose: loses(network),
      repeat: duplicates(network, { copies: 2 }),
      crash: crashes(client, (c) => c.up, { up: false, holds: false }),
    },
    invariants: {
      exclusive: (s) => Client.count((c) => s.client[c].holds) <= 1,
      implied: implies((s) => s.holder !== null, (s) => s.n > 0),
    },
    refines: { upper: refinement(upper, (s) => ({ n: s.n })) },
    liveness: {
      held: when(false, eventually((s) => s.holder !== null)),
      each: when(false, forEach(Client, (c) => leadsTo((s) => s.client[c].up, (s) => s.client[c].holds))),
    },
    terminal: () => true,
  });
};

export const two = instance(lock, { clients: 2 });
export const greedy = mutant(two, "nobody looks", { actions: { acquire: { guard: () => true } }, breaks: "exclusive" });
export const lose = loses(network);
export const asked = network.any("Ask");
`;

/** This program sees only the declarations, which must preserve the inferred types. */
export const userOfSpec = `import { instance, type Read } from "quorate";
import { lock, two } from "./published/lock.js";

export const three = instance(lock, { clients: 3 }, { within: (s) => s.network.size < 2 });
type State = Read<typeof two.spec.state>;
const [first] = two.spec.state.client.keys.values;
export const holds = (s: State): boolean => s.client[first].holds;
export const level = (s: State): "low" | "high" => s.pair[1];
// @ts-expect-error an unknown value
export const isMiddle = (s: State) => s.pair[1] === "middle";
// @ts-expect-error an unknown property
instance(lock, { clients: 3 }, { expect: { breaks: "exclusiv" } });
`;
