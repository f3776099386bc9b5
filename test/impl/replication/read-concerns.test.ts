// Tests which value each read concern of leader-follower replication returns during a write.
// `run.ask(i)` sends entry i of `requests`, and `run.settle` delivers all messages among the given
// nodes.
import { expect, test } from "vitest";
import {
  runScriptedRow,
  type Script,
  type ScriptMessage,
} from "../../../checker/testing/protocol/scripted.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { leaderFollower } from "../../../impl/replication/leader-follower/leader-follower.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { noObject } from "../kit/no-object.ts";

// Indexes into `requests`.
const [PUT_OLD, PUT_NEW_AT_A, PROMOTE_B, PUT_NEW_AT_B] = [0, 1, 2, 3];
const READS = [4, 5, 6];

type Run = Script<Schema, unknown>;
const protocol = leaderFollower(keyValue) as unknown as Protocol<Schema, unknown>;
const ALL = ["a", "b", "c"];
const put = (value: string) => ({ type: "put", key: "k", value });

/**
 * Writes "old" at the leader a, and runs the scenario. Returns the results of a local, a majority
 * and a linearizable read at `node`, while only the `reachable` nodes can communicate.
 */
const readWithEachConcern = (
  node: string,
  reachable: readonly string[],
  scenario: (run: Run) => void,
  mode = "majority",
): unknown[] => {
  const reads = ["local", "majority", "linearizable"].map(
    (readConcern) => [node, { type: "get", key: "k", readConcern }] as const,
  );
  let answers: unknown[] = [];
  runScriptedRow(
    protocol,
    { model: noObject },
    {
      nodes: 3,
      config: { mode },
      requests: [
        ["a", put("old")],
        ["a", put("new")],
        ["b", { type: "promote" }],
        ["b", put("new")],
        ...reads,
      ],
      script: (run) => {
        run.ask(PUT_OLD);
        run.settle(ALL);
        scenario(run);
        for (const i of READS) run.ask(i);
        run.settle(reachable);
        answers = run.history
          .slice(-3)
          .map(
            ({ result }) => (result as ScriptMessage | undefined)?.value ?? result?.type ?? "waits",
          );
      },
    },
  );
  return answers;
};

const failOver = (run: Run): void => {
  run.ask(PROMOTE_B);
  run.settle(["b", "c"]);
  run.fire("b", "claim");
  run.settle(["b", "c"]);
};

test("only a local read sees an unacknowledged write, which a failover can lose", () => {
  expect(readWithEachConcern("a", ["a"], (run) => run.ask(PUT_NEW_AT_A))).toEqual([
    "new",
    "old",
    "waits",
  ]);
  const crashLeaderAfterWrite = (run: Run) => {
    run.ask(PUT_NEW_AT_A);
    run.sync("a");
    run.crash("a");
    run.lose();
    failOver(run);
  };
  expect(readWithEachConcern("b", ["b", "c"], crashLeaderAfterWrite)).toEqual([
    "old",
    "old",
    "old",
  ]);
});

test("only a linearizable read never misses an acknowledged write", () => {
  const writeAtNewLeader = (run: Run) => {
    failOver(run);
    run.ask(PUT_NEW_AT_B);
    run.settle(["b", "c"]);
  };
  expect(readWithEachConcern("a", ["a"], writeAtNewLeader)).toEqual(["old", "old", "waits"]);
  expect(readWithEachConcern("a", ALL, writeAtNewLeader)).toEqual(["old", "old", "new"]);
});

test("the async mode refuses majority and linearizable reads", () => {
  expect(readWithEachConcern("b", ALL, () => {}, "async")).toEqual(["old", "refused", "refused"]);
});
