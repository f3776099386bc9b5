// A finite version of the theorem of Fischer, Lynch and Paterson ("Impossibility of Distributed
// Consensus with One Faulty Process", JACM 32(2), 1985): for any bound on ballots, some run uses
// them all without deciding.
import { describe, expect, test } from "vitest";
import { paxos } from "../../../specs/consensus/paxos/paxos-learners.ts";
import { voting } from "../../../specs/consensus/paxos/voting.ts";
import { instance } from "../../../specs/language/index.ts";
import { checkQuickly } from "../../support/check-quickly.ts";

// Returns the length of the shortest run to a witness: a named state that the spec must reach.
const stepsToWitness = async (
  target: Parameters<typeof checkQuickly>[0],
  witness: string,
): Promise<number | undefined> => {
  const { verdict, strength } = await checkQuickly(target, {
    properties: [witness],
    symmetry: true,
  });
  expect(verdict).toBe("verified");
  return strength?.witnesses[witness];
};

describe("a run can use all ballots without a decision", () => {
  test.each([1, 2, 3, 4])(
    "in voting with %i ballots, by one vote in each earlier ballot and three moves to the last",
    async (ballots) => {
      const target = instance(
        voting,
        { acceptors: 3, values: 2, ballots },
        { deadlockAllowed: "the ballots have run out" },
      );
      expect(await stepsToWitness(target, "undecided")).toBe(ballots - 1 + 3);
    },
  );

  test.each([1, 2, 3])(
    "in Paxos with %i ballots, by one prepare and two promises in each",
    async (ballots) => {
      // The run needs no proposal or vote, and leaving them out makes the search much smaller.
      const target = instance(
        paxos,
        { acceptors: 3, values: 2, ballots },
        { allow: { firstPhase: (_before, _after, { name }) => name.startsWith("phase1") } },
      );
      expect(await stepsToWitness(target, "duel")).toBe(3 * ballots);
    },
  );
});
