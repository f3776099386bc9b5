// Specs that hold with three nodes and fail with more.
import assert from "node:assert";
import {
  type AnySpec,
  type Instance,
  ids,
  instance,
  range,
  setOf,
  spec,
} from "../../../specs/language/index.ts";

/** Each kind captures a number that is 2 for three nodes. */
const limited = ({ nodes, kind }: { nodes: number; kind: string }) => {
  const Node = ids("node", nodes);
  const limits: Record<string, () => number> = {
    size: () => Node.size - 1,
    half: () => Math.ceil(nodes / 2),
    length: () => Node.values.length - 1,
    branch: () => (nodes > 40 ? 3 : 2),
    slice: () => Node.values.slice(1).length,
    loop: () => {
      let n = -1;
      for (const _ of Node.values) n++;
      return n;
    },
    callback: () => {
      let n = -1;
      Node.values.forEach(() => n++);
      return n;
    },
    text: () => String(nodes).length + 1,
    remainder: () => (100 % nodes === 20 ? 3 : 2),
    count: () => (Node.count((n) => n !== Node.values[0]) > 40 ? 3 : 2),
    narrow: () => Node.size - 1,
  };
  const limit = limits[kind]();
  return spec({
    name: "limited",
    // With "narrow", the type would make the invariant true if steps that leave it were left out.
    state: { inside: setOf(Node), count: range(0, kind === "narrow" ? 2 : nodes + 3) },
    init: { inside: [], count: 0 },
    actions: {
      enter: {
        params: { n: Node },
        guard: (s, { n }) => !s.inside.has(n) && s.count < limit,
        effect: (s, { n }) => {
          s.inside.add(n);
          s.count++;
        },
      },
    },
    invariants: { atMostTwo: (s) => s.count <= 2 },
  });
};

/** The invariant is never false, but with more than 40 nodes a check ends in an error. */
export const failing = ({ nodes, kind }: { nodes: number; kind: string }) => {
  const Node = ids("node", nodes);
  return spec({
    name: "failing",
    state: { inside: setOf(Node), count: range(0, 40), seen: setOf(range(0, 40)) },
    init: { inside: [], count: 0, seen: [] },
    actions: {
      enter: {
        params: { n: Node },
        effect: (s, { n }) => {
          s.inside.add(n);
          if (kind === "throws") assert(s.inside.size <= 40);
          if (kind === "overflows") s.count = s.inside.size;
          if (kind === "member") s.seen.add(s.inside.size);
        },
      },
    },
    invariants: {
      isNatural: (s) => {
        if (kind === "property" && s.inside.size > 40) throw new Error("too many");
        return s.count >= 0;
      },
    },
  });
};

export const LIMITED: Instance<AnySpec>[] =
  "size half length branch slice loop callback text remainder count narrow"
    .split(" ")
    .map((kind) => instance(limited, { nodes: 3, kind }));
export const FAILING: Instance<AnySpec>[] = ["throws", "overflows", "member", "property"].map(
  (kind) => instance(failing, { nodes: 3, kind }),
);
