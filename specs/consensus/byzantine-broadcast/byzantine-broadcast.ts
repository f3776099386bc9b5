/**
 * Byzantine reliable broadcast: although some nodes lie, either all correct nodes deliver the same value, or none delivers
 * any.
 *
 * The sender sends its value to all nodes, and each node echoes the first value it receives. A node announces that it is ready
 * for a value when more than (n + f)/2 nodes have echoed it, or when f + 1 nodes are ready for it, one of which must be
 * correct. It delivers the value when 2f + 1 nodes are ready. At least f + 1 of these are correct, so all other correct nodes
 * become ready too.
 *
 * Source:     Bracha, "Asynchronous Byzantine Agreement Protocols", Information and Computation 75(2), 1987.
 * Simplified: A correct node sends the same message to everyone, so its messages are part of its state, and count as received
 *            when another node acts on them. A faulty node can send anything to anyone, or nothing. Its messages are not
 *            stored: in the `deceived` actions, a correct node acts as if every faulty node had sent the message it needs.
 */
import {
  eventually,
  type GuardState,
  type Id,
  ids,
  leadsTo,
  mapOf,
  optional,
  type Read,
  record,
  setOf,
  spec,
  type Write,
  when,
} from "../../language/index.ts";

export interface ByzantineBroadcast {
  readonly nodes: number;
  readonly faulty: number;
  /** The sender is one of the faulty nodes. */
  readonly lyingSender?: boolean;
  /** Wait for n - f nodes even where the paper requires more, since the other f may never respond. */
  readonly impatient?: boolean;
}

export const byzantineBroadcast = (constants: ByzantineBroadcast) => {
  const { nodes, faulty, lyingSender = false, impatient = false } = constants;
  const Correct = ids("node", nodes - faulty);
  const Value = ids("value", 2);
  const [sent] = Value.values;
  type N = Id<"node">;
  type V = Id<"value">;

  /** Any two sets of this size have a correct node in common. */
  const echoesNeeded = impatient ? nodes - faulty : Math.floor((nodes + faulty) / 2) + 1;
  /** Any set of this size contains a correct node. */
  const readyToJoin = faulty + 1;
  /** Any set of this size contains enough correct nodes to make all others ready. */
  const readyNeeded = impatient ? nodes - faulty : 2 * faulty + 1;

  const state = {
    node: mapOf(Correct, record({ echoed: setOf(Value), ready: setOf(Value), delivered: optional(Value) })),
  };
  type State = Read<typeof state>;
  type Visible = GuardState<typeof state>;

  const echoes = (s: Visible, value: V) => Correct.count((n) => s.node[n].echoed.has(value));
  const readies = (s: Visible, value: V) => Correct.count((n) => s.node[n].ready.has(value));

  /** Whether a node can become ready, given the messages of correct nodes plus `lies` messages from faulty ones. */
  const isReady =
    (lies: number) =>
    (s: Visible, { n, value }: { n: N; value: V }) =>
      s.node[n].ready.size === 0 && (echoes(s, value) + lies >= echoesNeeded || readies(s, value) + lies >= readyToJoin);
  const isDelivered =
    (lies: number) =>
    (s: Visible, { n, value }: { n: N; value: V }) =>
      s.node[n].delivered === null && readies(s, value) + lies >= readyNeeded;
  const getReady = (s: Write<typeof state>, { n, value }: { n: N; value: V }): undefined => {
    s.node[n].ready.add(value);
  };
  const deliver = (s: Write<typeof state>, { n, value }: { n: N; value: V }): undefined => {
    s.node[n].delivered = value;
  };

  const hasDelivered = (s: State, n: N) => s.node[n].delivered !== null;

  return spec({
    name: "byzantine-broadcast",

    state,

    symmetric: [Correct],

    init: { node: { echoed: [], ready: [], delivered: null } },

    actions: {
      /** A correct sender sends the same value to all nodes. */
      echo: {
        params: { n: Correct, value: Value },
        by: "n",
        guard: { first: (s, { n }) => s.node[n].echoed.size === 0, told: (_s, { value }) => lyingSender || value === sent },
        effect: (s, { n, value }) => {
          s.node[n].echoed.add(value);
        },
      },

      getReady: { params: { n: Correct, value: Value }, by: "n", guard: isReady(0), effect: getReady },
      deliver: { params: { n: Correct, value: Value }, by: "n", guard: isDelivered(0), effect: deliver },

      // The environment: the faulty nodes.

      deceivedGetReady: {
        environment: true,
        params: { n: Correct, value: Value },
        guard: isReady(faulty),
        effect: getReady,
      },
      deceivedDeliver: {
        environment: true,
        params: { n: Correct, value: Value },
        guard: isDelivered(faulty),
        effect: deliver,
      },
    },

    /** No state counts as a deadlock. The liveness properties check that a value is delivered. */
    terminal: () => true,

    invariants: {
      /** No two correct nodes deliver different values. */
      agreement: (s) => Value.count((value) => Correct.some((n) => s.node[n].delivered === value)) <= 1,

      /** If the sender is correct, only its value is delivered. */
      integrity: when(!lyingSender, (s) => Correct.every((n) => [null, sent].includes(s.node[n].delivered))),
    },

    // Messages of correct nodes arrive. A lying sender may send nothing.
    fairness: { ...(lyingSender ? {} : { echo: "weak" }), getReady: "weak", deliver: "weak" },

    liveness: {
      /** If one correct node delivers a value, all do. */
      totality: leadsTo(
        (s) => Correct.some((n) => hasDelivered(s, n)),
        (s) => Correct.every((n) => hasDelivered(s, n)),
      ),

      /** If the sender is correct, all correct nodes deliver its value. */
      validity: when(
        !lyingSender,
        eventually((s) => Correct.every((n) => s.node[n].delivered === sent)),
      ),
    },

    witnesses: {
      /** Every correct node delivers a value. */
      everyoneDelivers: (s) => Correct.every((n) => hasDelivered(s, n)),
    },
  });
};
