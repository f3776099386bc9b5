/**
 * Three kinds of links, each built on the one before: a fair-loss link, a stubborn link, a perfect link.
 *
 * A fair-loss link can lose and duplicate messages, but a message that is sent infinitely often is delivered infinitely often.
 * A stubborn link retransmits every message forever, so each one is delivered infinitely often. A perfect link also remembers
 * which messages it has delivered, so that it delivers each one exactly once.
 *
 * Source:     Cachin, Guerraoui and Rodrigues, "Introduction to Reliable and Secure Distributed Programming", 2nd edition,
 *             2011, section 2.4: the properties, and the algorithms "Retransmit Forever" and "Eliminate Duplicates".
 * Simplified: Sender and receiver do not crash. The sender retransmits a message only when no copy is in flight. Deliveries
 *             of a message are counted up to two.
 */
import { expectOneOf } from "../expect-one-of.ts";
import {
  duplicates,
  forEach,
  ghost,
  ids,
  infinitelyOften,
  leadsTo,
  loses,
  mapOf,
  type Read,
  range,
  record,
  setOf,
  spec,
  unordered,
  when,
} from "../language/index.ts";

export interface Links {
  readonly link: "fair-loss" | "stubborn" | "perfect";
  readonly messages: number;
}

export const links = ({ link, messages }: Links) => {
  expectOneOf("link", link, ["fair-loss", "stubborn", "perfect"]);
  const Site = ids("site", 2);
  const [sender, receiver] = Site.values;
  const Message = ids("message", messages);
  const [some] = Message.values;
  const isStubborn = link !== "fair-loss";
  const isPerfect = link === "perfect";

  const network = unordered({ between: Site, messages: { Data: { message: Message } }, atMost: 2 * messages });
  const data = (message: (typeof Message.values)[number]) => ({ type: "Data", from: sender, to: receiver, message }) as const;

  const state = {
    sender: record({ sent: setOf(Message) }),
    receiver: record({ delivered: setOf(Message) }),
    network,
    history: ghost({
      deliveries: mapOf(Message, range(0, 2)),
      /** The message that the last step delivered, if any. */
      latest: setOf(Message),
    }),
  };
  type State = Read<typeof state>;

  /** Only a fair-loss link gives a message up. */
  const isLost = (s: State, message: (typeof Message.values)[number]) => !isStubborn && !s.network.has(data(message));

  return spec({
    name: "links",

    state,

    init: {
      sender: { sent: [] },
      receiver: { delivered: [] },
      network: [],
      history: { deliveries: 0, latest: [] },
    },

    actions: {
      send: {
        params: { message: Message },
        guard: (s, { message }) => !s.sender.sent.has(message),
        effect: (s, { message }) => {
          s.sender.sent.add(message);
          s.network.send(data(message));
          s.history.latest.clear();
        },
      },

      /** The sender retransmits a message (the algorithm "Retransmit Forever"). */
      sendAgain: {
        when: isStubborn,
        params: { message: Message },
        guard: (s, { message }) => s.sender.sent.has(message) && !s.network.has(data(message)),
        effect: (s, { message }) => {
          s.network.send(data(message));
          s.history.latest.clear();
        },
      },

      deliver: {
        params: { m: network.any("Data") },
        guard: { isNew: (s, { m }) => !isPerfect || !s.receiver.delivered.has(m.message) },
        effect: (s, { m }) => {
          s.network.consume(m);
          s.receiver.delivered.add(m.message);
          s.history.deliveries[m.message] = Math.min(s.history.deliveries[m.message] + 1, 2);
          s.history.latest.assign([m.message]);
        },
      },

      /** The receiver discards a message that it has already delivered (the algorithm "Eliminate Duplicates"). */
      ignore: {
        when: isPerfect,
        params: { m: network.any("Data") },
        guard: (s, { m }) => s.receiver.delivered.has(m.message),
        effect: (s, { m }) => {
          s.network.consume(m);
          s.history.latest.clear();
        },
      },

      // The environment.

      lose: loses(network),
      duplicate: duplicates(network, { copies: 2 }),
    },

    /** A fair-loss link may lose a message that is sent once. */
    terminal: (s) => !isStubborn && s.network.size === 0,

    /** A run of real code may end once all that it sent is delivered or, on a fair-loss link, lost. */
    finished: (s) => s.sender.sent.every((message) => s.receiver.delivered.has(message) || isLost(s, message)),

    invariants: {
      /** Only messages that were sent are delivered. */
      noCreation: (s) => s.receiver.delivered.every((message) => s.sender.sent.has(message)),

      /** No message is delivered twice. */
      noDuplication: when(isPerfect, (s) => Message.every((message) => s.history.deliveries[message] <= 1)),
    },

    // Fair loss: a message that is sent infinitely often is delivered infinitely often.
    fairness: { sendAgain: { weak: ["message"] }, deliver: { strong: ["m"] } },

    liveness: {
      /** A message that was sent is delivered again and again. */
      stubbornDelivery: when(
        link === "stubborn",
        forEach(Message, (message) =>
          infinitelyOften((s: State) => !s.sender.sent.has(message) || s.history.latest.has(message)),
        ),
      ),

      /** A message that was sent is eventually delivered. */
      reliableDelivery: when(
        isPerfect,
        forEach(Message, (message) =>
          leadsTo(
            (s: State) => s.sender.sent.has(message),
            (s: State) => s.receiver.delivered.has(message),
          ),
        ),
      ),
    },

    witnesses: {
      /** Every message is delivered. */
      everythingDelivered: (s) => Message.every((message) => s.receiver.delivered.has(message)),

      /** A message is delivered twice, which only a perfect link prevents. */
      deliveredTwice: when(!isPerfect, (s) => s.history.deliveries[some] === 2),

      /** The message is lost, and is not sent again. */
      lost: when(!isStubborn, (s) => s.sender.sent.has(some) && !s.receiver.delivered.has(some) && s.network.size === 0),
    },
  });
};
