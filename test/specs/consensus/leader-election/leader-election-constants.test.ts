import { expect, test } from "vitest";
import { leaderElection } from "../../../../specs/consensus/leader-election/leader-election.ts";

test.each([
  [
    { algorithm: "rings", order: [1, 2] },
    'algorithm: expected "ring", "bully" or "asynchronous-bully", got "rings"',
  ],
  [
    { algorithm: "ring", order: [1, 1, 2] },
    "order: expected the ids from 1 on, each once, for example [3,1,2], got [1,1,2]",
  ],
  [
    { algorithm: "ring", order: [0, 1] },
    "order: expected the ids from 1 on, each once, for example [3,1,2], got [0,1]",
  ],
])("leaderElection rejects the constants %j", (constants, message) => {
  expect(() => leaderElection(constants as never)).toThrow(message);
});
