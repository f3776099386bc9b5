// Instances of a backup of two logs, and mutants whose backups hold an effect without its cause.
import { instancesOf, mutant } from "../../language/index.ts";
import { endOf, isAfter, LOG_START } from "../../log-positions.ts";
import { consistentCut } from "./consistent-cut.ts";

export { consistentCut };

const instance = instancesOf(import.meta.url);

export const twoTerms = instance(
  consistentCut,
  { terms: 2, commands: 2 },
  { name: "two-terms", expect: { states: 1_477, generated: 1_753, depth: 13 } },
);
/** A third leader can commit an entry of the first that the second never had. */
export const threeTerms = instance(
  consistentCut,
  { terms: 3, commands: 2 },
  { name: "three-terms", expect: { states: 21_741, generated: 25_501, depth: 17 } },
);
export const threeCommands = instance(
  consistentCut,
  { terms: 2, commands: 3 },
  { name: "three-commands", expect: { states: 18_056, generated: 22_543, depth: 17 } },
);

export const usesEntryTerm = mutant(threeTerms, "a result carries its entry's term in place of the leader's", {
  actions: {
    receiveResult: {
      effect: (s, { shard, term, index }) => {
        const position = endOf(s.shard[shard].leader[term].log, index);
        if (isAfter(position, s.client.seen[shard])) s.client.seen[shard] = position;
        s.client.causes[shard] = Math.max(s.client.causes[shard], index);
      },
    },
  },
  breaks: "noEffectWithoutCause",
  after: 9,
});

export const keepsLastPosition = mutant(threeCommands, "a late result lowers the client's position", {
  actions: {
    receiveResult: {
      effect: (s, args) => {
        s.client.seen[args.shard] = LOG_START;
        threeCommands.spec.actions.receiveResult.effect(s, args);
      },
    },
  },
  breaks: "noEffectWithoutCause",
  after: 9,
});

export const keepsEverything = mutant(twoTerms, "a backup keeps every entry that the node has", {
  actions: { keepEntry: { guard: { positionsReached: () => true } } },
  breaks: "noEffectWithoutCause",
  after: 6,
});

export const comparesIndexes = mutant(threeTerms, "a backup compares indexes without their terms", {
  actions: {
    keepEntry: {
      guard: {
        positionsReached: (s, { shard }) => {
          const { term, kept } = s.backup;
          const { after } = s.shard[shard].leader[shard === "left" ? term! : 1].log[kept[shard]];
          return after.left.index <= kept.left && after.right.index <= kept.right;
        },
      },
    },
  },
  breaks: "noEffectWithoutCause",
  after: 8,
});

export const keepsNothing = mutant(twoTerms, "a backup keeps no entry", {
  actions: { keepEntry: { guard: { positionsReached: () => false } } },
  breaks: "keepsEffect",
});
