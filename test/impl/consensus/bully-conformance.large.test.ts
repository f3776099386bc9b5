// With exact timeouts, the bully election ends as its spec does, after each sequence of faults. The two number terms differently, so
// they are compared when they have come to rest. bully-election.test.ts follows single steps, with any timing.
import { expect, test } from "vitest";
import { buildStateGraph, type GraphEdge } from "../../../checker/conform/tours/tours.ts";
import { bullyElection } from "../../../impl/consensus/leader-election/bully.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import { majority } from "../../../specs/consensus/leader-election/leader-election.instances.ts";
import type { Read } from "../../../specs/language/index.ts";
import { timedCluster } from "../kit/timed-cluster.ts";

const NODES = ["a", "b", "c"];
const ids = majority.spec.state.node.keys.values;
const graph = buildStateGraph(majority, 10_000);
const states = graph.states as unknown as Read<typeof majority.spec.state>[];
const isFault = ({ action }: GraphEdge) =>
  ["crash", "restart", "partition", "heal"].includes(action);

const atRest = (from: number): number[] => {
  const reached = new Set([from]);
  for (const at of reached)
    for (const edge of graph.out[at]) if (!isFault(edge)) reached.add(edge.to);
  return [...reached].filter((at) => graph.out[at].every(isFault));
};

/** Each is the states at which the spec rests, with one fault between two of them. */
const storiesFrom = (from: number): number[][] =>
  atRest(from).flatMap((at) => [
    [at],
    ...graph.out[at].flatMap(({ to }) => storiesFrom(to).map((rest) => [at, ...rest])),
  ]);

const sceneOf = (at: number) => {
  const { node, cutOff } = states[at];
  return {
    down: NODES.filter((_, i) => node[ids[i]].role === "down"),
    apart: NODES.filter((_, i) => cutOff.has(ids[i])),
    leaders: ids.map((id, i) =>
      node[id].role === "leader" ? NODES[i] : (NODES[ids.indexOf(node[id].follows!)] ?? null),
    ),
  };
};
const stories = new Map(
  storiesFrom(0).map((story) => [JSON.stringify(story.map(sceneOf)), story.map(sceneOf)]),
);

const compare = (protocol: typeof bullyElection): void => {
  for (const [text, story] of stories) {
    const cluster = timedCluster(protocol, NODES);
    for (const { down, apart, leaders } of story) {
      for (const node of NODES) {
        if (down.includes(node)) cluster.crash(node);
        else if (cluster.stateOf(node) === undefined) cluster.start(node);
      }
      cluster.run(3_000, ({ from, to }) => apart.includes(from) === apart.includes(to));
      expect(
        NODES.map((node) => cluster.stateOf(node)?.leader ?? null),
        `other leaders than in ${text}`,
      ).toEqual(leaders);
    }
  }
};

test("each node follows the leader that it has in the spec", () => {
  compare(bullyElection);
  expect(stories.size).toBe(13);
});

test("leaves the spec: a node is content with a lower leader", () => {
  const Lead: typeof bullyElection.receive.Lead = (node, message, from) => {
    bullyElection.receive.Lead(node, message, from);
    node.cancel({ type: "patience" });
    node.expireIn({ type: "silence" }, node.config.silence);
  };
  expect(() => compare(mutate(bullyElection, { receive: { Lead } }))).toThrow("other leaders");
});
