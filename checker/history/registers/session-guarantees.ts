/**
 * Session guarantees: whether the versions of each key can be in an order in which no client ever goes back. Nothing is said about
 * real time, nor about what other clients see.
 *
 * Source: Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994.
 */
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { SessionGuarantee } from "../consistency.ts";
import { type Conflict, type Operation, toCanonicalText } from "../operation.ts";
import { allowKinds, type Edge, findComponents, findShortestPath, Graph } from "../search/graph.ts";
import { dropUnobservedWrites, hasUniqueWrites, type Register } from "./accesses.ts";

/** Why one version comes before another: it is the initial one, or a client wrote or read them in this order. */
const KIND = { initial: 1, wroteWrote: 2, wroteRead: 4, readRead: 8, readWrote: 16 } as const;

/** What each guarantee takes for granted, and what it adds: a cycle breaks it if it needs what is added. */
const RULES: Readonly<
  Record<SessionGuarantee, { readonly all: number; readonly own: number; readonly why: string }>
> = {
  "read-your-writes": {
    all: KIND.initial | KIND.wroteWrote | KIND.wroteRead,
    own: KIND.wroteRead,
    why: "a client read an older version than it had written",
  },
  "monotonic-reads": {
    all: KIND.initial | KIND.readRead,
    own: KIND.readRead,
    why: "a client read an older version than it had read before",
  },
  "monotonic-writes": {
    all: KIND.initial | KIND.readRead | KIND.wroteWrote,
    own: KIND.wroteWrote,
    why: "a client's writes were seen in the other order",
  },
  "writes-follow-reads": {
    all: KIND.initial | KIND.readRead | KIND.readWrote,
    own: KIND.readWrote,
    why: "a write was seen before the version that its client had read",
  },
};

export const findSessionViolation = (
  registers: readonly Register[],
  guarantee: SessionGuarantee,
  place: (line: number) => string,
): Conflict | undefined => {
  for (const register of registers) {
    if (!hasUniqueWrites(register)) throw createRepeatedWriteError(register, place);
    const conflict = checkRegister(register, guarantee);
    if (conflict) return register.key === undefined ? conflict : { ...conflict, key: register.key };
  }
  return undefined;
};

const createRepeatedWriteError = (
  { key, accesses, values }: Register,
  place: (line: number) => string,
): SpecError => {
  const written = new Map<number, Operation>([]);
  for (const { writes, operation: of } of accesses) {
    if (writes === undefined) continue;
    const before = written.get(writes);
    if (before || writes === 0) {
      const where = before ? `, after ${place(before.lines[0])}` : ", and is the initial value";
      const what = key === undefined ? "" : ` to ${toCanonicalText(key)}`;
      return new SpecError(
        `${place(of.lines[0])}: ${toCanonicalText(values[writes])} is written${what} a second time${where}. Session guarantees can be decided only where the values of a key differ, since a read must tell whose version it found.`,
      );
    }
    written.set(writes, of);
  }
  return new SpecError("a value is written twice");
};

const checkRegister = (
  { accesses, values }: Register,
  guarantee: SessionGuarantee,
): Conflict | undefined => {
  const { all, own, why } = RULES[guarantee];
  const written = new Set([0, ...accesses.map(({ writes }) => writes)]);
  // A compare-and-set of unknown outcome took effect if its value was seen, so it found what it expected.
  const effective = new Set(dropUnobservedWrites(accesses).map(({ operation: of }) => of));
  const unwritten = accesses.find(
    ({ operation: of, reads }) => reads !== undefined && effective.has(of) && !written.has(reads),
  );
  if (unwritten) return { why: "nobody wrote what was read", operations: [unwritten.operation] };
  const graph = new Graph(values.length);
  /** The operations that an edge is about. */
  const telling: (readonly [Operation, Operation])[] = [];
  const add = (kind: number, from: ClientState["read"], to: number, by: Operation) => {
    if (!from || from.version === to) return;
    graph.add(from.version, to, kind, telling.length);
    telling.push([from.by, by]);
  };
  const clients = new Map<string, ClientState>();
  const writers = new Map<number, Operation>();
  for (const { operation: of, reads, writes } of accesses) {
    const client = clients.get(of.process) ?? {};
    clients.set(of.process, client);
    if (reads !== undefined && of.outcome === "ok") {
      add(KIND.wroteRead, client.wrote, reads, of);
      add(KIND.readRead, client.read, reads, of);
      client.read = { version: reads, by: of };
    }
    if (writes === undefined) continue;
    if (guarantee === "writes-follow-reads" && client.read?.version === writes)
      return {
        why: "a client read a version before it wrote it",
        operations: [...new Set([client.read.by, of])],
      };
    writers.set(writes, of);
    graph.add(0, writes, KIND.initial, telling.push([of, of]) - 1);
    add(KIND.wroteWrote, client.wrote, writes, of);
    add(KIND.readWrote, client.read, writes, of);
    // One of unknown outcome may be the newest version only later.
    if (of.outcome === "ok") client.wrote = { version: writes, by: of };
  }
  const cycle = findCycleThrough(graph, all, own);
  if (!cycle) return undefined;
  const versions = cycle.flatMap(({ from }) => writers.get(from) ?? []);
  const shown = cycle
    .filter(({ kind }) => kind !== KIND.initial)
    .flatMap(({ label: about }) => telling[about]);
  return { why, operations: [...new Set([...versions, ...shown])] };
};

interface ClientState {
  wrote?: { readonly version: number; readonly by: Operation };
  read?: { readonly version: number; readonly by: Operation };
}

/** A short cycle over edges of all these kinds that has one of its own. */
const findCycleThrough = (graph: Graph, all: number, own: number): readonly Edge[] | undefined => {
  const walk = allowKinds(all);
  const component = findComponents(graph, walk);
  let best: readonly Edge[] | undefined;
  let tried = 0;
  for (let at = 0; at < graph.edges && tried < 200 && best?.length !== 2; at++) {
    const edge = graph.edge(at);
    if (!(edge.kind & own) || component[edge.from] !== component[edge.to]) continue;
    tried++;
    const isIn = (place: number) => component[place] === component[edge.from];
    const back = findShortestPath(graph, walk, edge.to, (place) => place === edge.from, isIn);
    if (back && (!best || back.length + 1 < best.length)) best = [edge, ...back];
  }
  return best;
};
