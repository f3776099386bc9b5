// The sizes at which the small Raft is checked, and mutants that each remove one of its rules.
import { instancesOf, mutant } from "../language/index.ts";
import { type SmallRaft, smallRaft } from "./small-raft.ts";

export { smallRaft };

const instanceOf = instancesOf(import.meta.url);

const instance = (name: string, constants: SmallRaft) => instanceOf(smallRaft, constants, { name, engine: "merged" });

export const two = instance("two", { nodes: 2, entries: 1 });
export const three = instance("three", { nodes: 3, entries: 1 });
/** With a batch of one, a follower can have a part of the leader's log. */
export const twoEntries = instance("two-entries", { nodes: 2, entries: 2, batch: 1 });

export const votesTwice = mutant(two, "a node votes for every candidate", {
  nodes: { node: { on: { Ask: (me, m) => me.send(m.from, { type: "Vote", term: m.term }) } } },
  breaks: "oneLeaderPerTerm",
  also: ["committedIsAcknowledged"],
});

export const ignoresLog = mutant(three, "a node votes for a candidate whose log is behind", {
  nodes: {
    node: {
      on: {
        Ask(me, m) {
          if (m.term <= me.term) return;
          me.term = m.term;
          me.role = "follower";
          me.votedFor = m.from;
          me.votes.clear();
          me.send(m.from, { type: "Vote", term: m.term });
        },
      },
    },
  },
  breaks: "acknowledgedSurvives",
  also: ["committedIsAcknowledged"],
});

export const commitsAlone = mutant(three, "a leader commits what only it has stored", {
  nodes: {
    node: {
      requests: {
        append: {
          effect(me, { value }) {
            me.log.push({ term: me.term, value });
            me.commit = me.log.length;
            return { index: me.log.length - 1, term: me.term };
          },
        },
      },
    },
  },
  breaks: "acknowledgedSurvives",
  also: ["committedIsAcknowledged"],
});

export const keepsConflict = mutant(three, "a follower keeps an entry that conflicts with the leader's", {
  nodes: {
    node: {
      on: {
        Append(me, m) {
          if (m.term !== me.term) return;
          me.log.push(...m.entries.slice(me.log.length - m.index));
          const length = m.index + m.entries.length;
          me.commit = Math.max(me.commit, Math.min(m.commit, length));
          me.send(m.from, { type: "Stored", term: m.term, length });
        },
      },
    },
  },
  breaks: "committedIsAcknowledged",
  also: ["acknowledgedSurvives"],
});

export const neverCommits = mutant(two, "a leader ignores that its entries are stored", {
  nodes: { node: { on: { Stored: () => {} } } },
  breaks: "acknowledgedInSecondTerm",
});
