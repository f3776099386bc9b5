/**
 * Gossip membership with suspicion: members learn from each other who has crashed, and a slow member can refute its death.
 *
 * A member that does not respond is first suspected. The suspicion spreads by gossip, and reaches the member itself. If it is
 * alive, it increments its incarnation number and announces that it is alive, which overrides all messages about the old
 * incarnation. If it does not do so in time, it is declared dead. A slow member that has already been declared dead rejoins
 * in the same way.
 *
 * Source:     Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol",
 *             DSN 2002, section 4.2.
 * Added:      A higher incarnation also overrides a declaration of death. In SWIM that declaration is final, so a member that
 *             is only slow can count as dead forever. The constant `finalDeath` selects SWIM's rule.
 * Simplified: All other members monitor one member, since updates about different members do not affect each other. A gossip
 *             exchange is one step. The number of times that a live member responds too late is bounded.
 */
import {
  boolean,
  eventuallyAlways,
  type GuardState,
  type Id,
  ids,
  implies,
  mapOf,
  oneOf,
  type Read,
  range,
  record,
  spec,
} from "../../language/index.ts";

export interface GossipMembership {
  /** The number of other members that monitor the member. */
  readonly observers: number;
  /** The maximum number of times that the member responds too late. */
  readonly delays: number;
  /** SWIM's own rule: a declaration of death overrides every incarnation, and cannot be refuted. */
  readonly finalDeath?: boolean;
}

export const gossipMembership = ({ observers, delays, finalDeath = false }: GossipMembership) => {
  const Observer = ids("observer", observers);
  /** One more than the protocol needs, so that a mutant can exceed it. */
  const Incarnation = range(0, delays + 1);
  type O = Id<"observer">;

  const state = {
    member: record({ up: boolean, incarnation: Incarnation }),
    observer: mapOf(Observer, record({ says: oneOf("alive", "suspect", "dead"), incarnation: Incarnation })),
    delaysLeft: range(0, delays),
  };
  type State = Read<typeof state>;
  type Visible = GuardState<typeof state>;

  const rank = { alive: 0, suspect: 1, dead: 2 };

  /** A higher incarnation overrides a lower one. Within an incarnation, dead overrides suspect, which overrides alive. */
  const knowsMore = (s: Visible, from: O, to: O) => {
    const [news, known] = [s.observer[from], s.observer[to]];
    if (finalDeath && (news.says === "dead" || known.says === "dead")) return known.says !== "dead";
    return (
      news.incarnation > known.incarnation || (news.incarnation === known.incarnation && rank[news.says] > rank[known.says])
    );
  };
  const everyoneSays = (s: State, says: "alive" | "dead") => Observer.every((o) => s.observer[o].says === says);

  return spec({
    name: "gossip-membership",

    state,

    symmetric: [Observer],

    init: {
      member: { up: true, incarnation: 0 },
      observer: { says: "alive", incarnation: 0 },
      delaysLeft: delays,
    },

    actions: {
      /** An observer suspects the member, which does not respond because it has crashed. */
      suspect: {
        role: "timeout",
        params: { o: Observer },
        by: "o",
        guard: { alive: (s, { o }) => s.observer[o].says === "alive", silent: (s) => !s.member.up },
        effect: (s, { o }) => {
          s.observer[o].says = "suspect";
        },
      },

      /** The suspicion times out, and the observer declares the member dead. */
      declareDead: {
        role: "timeout",
        params: { o: Observer },
        by: "o",
        guard: { suspected: (s, { o }) => s.observer[o].says === "suspect" },
        effect: (s, { o }) => {
          s.observer[o].says = "dead";
        },
      },

      tell: {
        params: { from: Observer, to: Observer },
        by: "from",
        guard: { news: (s, { from, to }) => knowsMore(s, from, to) },
        effect: (s, { from, to }) => {
          s.observer[to].says = s.observer[from].says;
          s.observer[to].incarnation = s.observer[from].incarnation;
        },
      },

      /** The member learns that it is suspected or declared dead, and refutes this with a new incarnation number. */
      refute: {
        params: { o: Observer },
        guard: {
          up: (s) => s.member.up,
          wrong: (s, { o }) => s.observer[o].says === "suspect" || (s.observer[o].says === "dead" && !finalDeath),
          current: (s, { o }) => s.observer[o].incarnation === s.member.incarnation,
        },
        effect: (s, { o }) => {
          s.member.incarnation++;
          s.observer[o].says = "alive";
          s.observer[o].incarnation = s.member.incarnation;
        },
      },

      // The environment.

      crash: {
        role: "fault",
        environment: true,
        guard: (s) => s.member.up,
        effect: (s) => {
          s.member.up = false;
        },
      },

      /** An observer suspects the member, which is up but responds too late. */
      suspectSlow: {
        role: "fault",
        environment: true,
        params: { o: Observer },
        guard: (s, { o }) => s.member.up && s.delaysLeft > 0 && s.observer[o].says === "alive",
        withoutBound: (s, { o }) => s.member.up && s.observer[o].says === "alive",
        effect: (s, { o }) => {
          s.observer[o].says = "suspect";
          s.delaysLeft--;
        },
      },
    },

    /** A run may end once all observers know the member's actual status, or have made a final decision. */
    terminal: (s) => everyoneSays(s, s.member.up ? "alive" : "dead") || (finalDeath && everyoneSays(s, "dead")),

    invariants: {
      /** Only the member itself increases its incarnation. */
      incarnationIsOwn: (s) => Observer.every((o) => s.observer[o].incarnation <= s.member.incarnation),

      /** A member that is up and has never been slow is not suspected. */
      noUnfoundedDeath: implies(
        (s) => s.member.up && s.delaysLeft === delays,
        (s) => everyoneSays(s, "alive"),
      ),
    },

    // Members keep gossiping, and timeouts eventually expire.
    fairness: { suspect: "weak", declareDead: "weak", tell: "weak", refute: "weak" },

    liveness: {
      /** All observers eventually detect a crash. */
      deathIsNoticed: eventuallyAlways((s) => s.member.up || everyoneSays(s, "dead")),

      /** Eventually, everyone takes a member that is up for alive. */
      noFalseDeathForever: eventuallyAlways((s) => !s.member.up || everyoneSays(s, "alive")),
    },

    witnesses: {
      /** All observers believe that a slow member is dead. */
      falseDeath: (s) => s.member.up && everyoneSays(s, "dead"),

      /** A suspected member is considered alive again. */
      back: (s) => s.member.up && s.member.incarnation > 0 && everyoneSays(s, "alive"),
    },
  });
};
