// Replays the counterexamples of `client-sessions` with a real client, on Raft's cores and their
// supervisors. The client calls the follower b, which forwards to the leader a.
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { replicated } from "../../../impl/entries/kit.ts";
import { findResult } from "../../../impl/kit/log/sessions.ts";
import { isNoAnswer, noAnswer } from "../../../impl/runtime/no-answer.ts";
import { toClientReply } from "../../../impl/runtime/refused-copies.ts";
import { createLocalClient } from "../../../impl/runtime/server/local-client.ts";
import { addBirth, getBirth } from "../../../impl/runtime/session-birth.ts";
import * as spec from "../../../specs/consensus/client-sessions.instances.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import { serverCluster } from "../kit/timed-cluster.ts";
import { type Driver, testCounterexamples } from "./replay.ts";

/** This is long enough for a commit, and too short for a node to retry anything. */
const STEP_MS = 20;

const createCounter = (isFull: () => boolean) =>
  replicated({
    name: "counter",
    commands: { count: {}, other: {} },
    results: { done: {} },
    initial: () => ({ runs: 0 }),
    apply: {
      count: (state) => {
        state.runs++;
        return { type: "done" };
      },
      other: () => ({ type: "done" }),
    },
    admit: (_, command) => (isFull() ? "it is full" : command),
  });

const createDriver = (): Driver<{ runs: number; status: string }> => {
  let isFull = false;
  const cluster = serverCluster(raft(createCounter(() => isFull)), ["a", "b", "c"]);
  cluster.start("a", "b", "c");
  cluster.request("b", { type: "other" });

  let session: string;
  let status = "waiting";
  let forwarded: Untyped;
  let lastReply: Untyped;
  const inFlight: Untyped[] = [];
  const client = createLocalClient<Untyped>({
    isCommand: (_): _ is Untyped => true,
    take: (copy) => {
      session = copy.session;
      inFlight.push(copy.command);
    },
    requestBytes: 1_000,
  });
  onTestFinished(() => client.end("the test is over"));

  // The script decides when a forwarded request reaches the leader. Its result is always lost.
  cluster.links.a.loses = (message) => {
    if (message.type === "Ask") forwarded = message;
    return message.type === "Ask";
  };
  cluster.links.b.loses = ({ type, result }) => type === "Answer" && !isNoAnswer(result);
  cluster.onReply((effect) => {
    lastReply = toClientReply(effect);
  });

  const deliverToLeader = (message: Untyped) => {
    cluster.deliver({ from: "b", to: "a", message });
    cluster.run(STEP_MS);
  };
  const commit = (command: object, request = { session: "supervisor", seq: 1 }) =>
    deliverToLeader({ type: "Ask", request, command });
  /** Where the real client has not sent the mutant's copy, nothing arrives. */
  const deliverCopy = () => {
    if (inFlight.length > 0) cluster.submit("b", inFlight.shift(), 1, session);
    cluster.run(STEP_MS);
  };
  const deliverReply = async (reply: object) => {
    expect(reply).toBeDefined();
    client.answered(session, 1, reply);
    await setImmediate();
  };

  return {
    actions: {
      send: () => {
        client.request({ type: "count" }).then(
          ({ type }) => (status = type),
          ({ outcome }) => (status = outcome),
        );
      },
      resend: () => deliverReply(noAnswer("the request has timed out", true)),
      forward: deliverCopy,
      rejectOnArrival: deliverCopy,
      refuse: () => {
        isFull = true;
        deliverCopy();
      },
      execute: () => deliverToLeader(forwarded),
      rejectInLog: () => deliverToLeader(forwarded),
      dropResults: () => {
        // A session always keeps its latest result.
        commit({ type: "other" }, { session, seq: 2 });
        commit({ type: "$trimResults", sessions: [session], keep: 1, replica: 0 });
        expect(findResult(cluster.stateOf("a").answered, { session, seq: 1 })).toBeUndefined();
      },
      evict: () => {
        const sameAge = addBirth("~another-client--", getBirth(session)!);
        commit({ type: "other" }, { session: sameAge, seq: 1 });
        const sessions = [session, sameAge].map((name) => [name, 1]);
        commit({ type: "$evictSessions", round: 0, sessions, replica: 0 });
        cluster.runUntil(() => cluster.statusOf("b").sessions.evicted > 0);
      },
      reportDone: () => deliverReply(lastReply),
      reportRefused: () => deliverReply(lastReply),
      moveToNewSession: () => deliverReply(lastReply),
    },
    observe: () => ({ runs: cluster.stateOf("a").machine.runs, status }),
  };
};

const RUN_ONCE = "send(1 0) forward(1 0) execute(1 0)";
const RUN_IN_NEW_SESSION = "moveToNewSession(1) forward(1 1) execute(1 1)";

testCounterexamples(spec, createDriver, [
  {
    mutant: spec.ignoresResults,
    script: `${RUN_ONCE} execute(1 0)`,
    outcome: { runs: 1, status: "waiting" },
  },
  {
    mutant: spec.ignoresDropped,
    script: `${RUN_ONCE} dropResults(1 0) execute(1 0)`,
    outcome: { runs: 1, status: "waiting" },
  },
  {
    mutant: spec.ignoresBirths,
    script: `${RUN_ONCE} evict(0) execute(1 0)`,
    outcome: { runs: 1, status: "waiting" },
  },
  {
    mutant: spec.assumesDone,
    script: "send(1 0) forward(1 0) evict(0) rejectInLog(1 0) reportDone(1)",
    outcome: { runs: 0, status: "unknown" },
  },
  {
    mutant: spec.trustsAnyRefusal,
    script: "send(1 0) forward(1 0) resend(1) refuse(1 0) reportRefused(1) execute(1 0)",
    outcome: { runs: 1, status: "unknown" },
  },
  {
    mutant: spec.movesResent,
    script: `${RUN_ONCE} evict(0) resend(1) rejectOnArrival(1 0) ${RUN_IN_NEW_SESSION}`,
    outcome: { runs: 1, status: "unknown" },
  },
  {
    mutant: spec.movesForwarded,
    script: `${RUN_ONCE} evict(0) rejectInLog(1 0) ${RUN_IN_NEW_SESSION}`,
    outcome: { runs: 1, status: "unknown" },
  },
]);
