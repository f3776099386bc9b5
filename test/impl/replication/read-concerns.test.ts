// What each read concern of leader-follower replication sees of one write, as it spreads or is lost.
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

type Run = Script<Schema, unknown>;
const protocol = leaderFollower(keyValue) as unknown as Protocol<Schema, unknown>;
const ALL = ["a", "b", "c"];
const put = (value: string) => ({ type: "put", key: "k", value });

/** "old" is written at the leader a, and then the story happens. What does a node answer while only `among` can talk? */
const seen = (
  at: string,
  among: readonly string[],
  story: (run: Run) => void,
  mode = "majority",
): unknown[] => {
  const reads = ["local", "majority", "linearizable"].map(
    (readConcern) => [at, { type: "get", key: "k", readConcern }] as const,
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
        run.ask(0);
        run.settle(ALL);
        story(run);
        for (const i of [4, 5, 6]) run.ask(i);
        run.settle(among);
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
  run.ask(2);
  run.settle(["b", "c"]);
  run.fire("b", "claim");
  run.settle(["b", "c"]);
};

test("local sees a write that is not acknowledged, and that can be lost", () => {
  expect(seen("a", ["a"], (run) => run.ask(1))).toEqual(["new", "old", "waits"]);
  const crashed = (run: Run) => {
    run.ask(1);
    run.sync("a");
    run.crash("a");
    run.lose();
    failOver(run);
  };
  expect(seen("b", ["b", "c"], crashed)).toEqual(["old", "old", "old"]);
});

test("only linearizable is never behind an acknowledged write", () => {
  const replaced = (run: Run) => {
    failOver(run);
    run.ask(3);
    run.settle(["b", "c"]);
  };
  expect(seen("a", ["a"], replaced)).toEqual(["old", "old", "waits"]);
  expect(seen("a", ALL, replaced)).toEqual(["old", "old", "new"]);
});

test("what the mode cannot promise is refused", () => {
  expect(seen("b", ALL, () => {}, "async")).toEqual(["old", "refused", "refused"]);
});
