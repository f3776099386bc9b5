/**
 * What must come before what, in any order of all operations that keeps each client's own and explains the reads: followed until it
 * says nothing more. A cycle means that there is no such order; without one there nearly always is.
 *
 * Source: Gibbons and Korach, "Testing Shared Memories", SIAM Journal on Computing 26(4), 1997; Biswas and Enea, "On the Complexity
 *         of Checking Transactional Consistency", OOPSLA 2019, for following it along sessions.
 */

import type { Budget } from "../search/budget.ts";
import type { Access } from "./accesses.ts";

/** The access of one client, in its order; an operation of unknown outcome stands alone after what its client did before. */
export interface PrecedenceNode extends Access {
  readonly session: number;
  readonly position: number;
  /** The register. */
  readonly register: number;
}

/** Accesses of one value of a register. */
interface Version {
  readonly write: number | undefined;
  /** The last reader of each session. */
  readonly readers: Map<number, number>;
}

export class PrecedenceGraph {
  readonly nodes: readonly PrecedenceNode[];
  readonly successors: number[][];
  readonly inDegree: Int32Array;
  private readonly sessions: number;
  /** How many accesses of each session come before a node, itself included. */
  private readonly clock: Int32Array;
  /** The writes of each session to each register, as positions and nodes in their order. */
  private readonly writes = new Map<number, Map<number, number[]>>();
  private readonly versions = new Map<string, Version>();

  constructor(
    nodes: readonly PrecedenceNode[],
    sessions: number,
    edges: readonly (readonly [number, number])[],
  ) {
    this.nodes = nodes;
    this.sessions = sessions;
    this.successors = nodes.map(() => []);
    this.inDegree = new Int32Array(nodes.length);
    this.clock = new Int32Array(nodes.length * sessions);
    for (const [from, to] of edges) this.link(from, to);
  }

  /** Adds all that follows from values that were written once. @returns false where it contradicts itself. Stops early when the budget ends. */
  saturate(budget: Budget): boolean {
    this.nodes.forEach((node, at) => this.index(node, at));
    this.nodes.forEach(({ register: about, reads }, at) => {
      const source = reads === undefined ? undefined : this.version(about, reads).write;
      if (source !== undefined) this.link(source, at);
    });
    for (;;) {
      if (!this.computeClocks()) return false;
      const before = this.links;
      for (let at = 0; at < this.nodes.length; at++) if (!this.inferEdges(at)) return false;
      if (this.links === before || !budget.spend(this.nodes.length)) return true;
    }
  }

  private links = 0;

  private link(from: number, to: number): void {
    this.successors[from].push(to);
    this.inDegree[to]++;
    this.links++;
  }

  private index({ reads, writes, register: about, session }: PrecedenceNode, at: number): void {
    if (reads !== undefined) this.version(about, reads).readers.set(session, at);
    if (writes === undefined) return;
    const version = this.version(about, writes);
    this.versions.set(`${about} ${writes}`, { ...version, write: at });
    const bySession = this.writes.get(about) ?? new Map<number, number[]>();
    this.writes.set(about, bySession);
    const own = bySession.get(session) ?? [];
    bySession.set(session, own);
    own.push(at);
  }

  private version(about: number, value: number): Version {
    const key = `${about} ${value}`;
    const known = this.versions.get(key) ?? {
      write: undefined,
      readers: new Map<number, number>(),
    };
    this.versions.set(key, known);
    return known;
  }

  /** Counts along the edges. @returns false where they go round. */
  private computeClocks(): boolean {
    const { sessions, clock, nodes } = this;
    const degree = this.inDegree.slice();
    clock.fill(0);
    const ready = [...nodes.keys()].filter((at) => degree[at] === 0);
    let done = 0;
    while (ready.length > 0) {
      const at = ready.pop() as number;
      done++;
      const own = at * sessions;
      clock[own + nodes[at].session] = nodes[at].position + 1;
      for (const to of this.successors[at]) {
        const other = to * sessions;
        for (let i = 0; i < sessions; i++)
          if (clock[own + i] > clock[other + i]) clock[other + i] = clock[own + i];
        if (--degree[to] === 0) ready.push(to);
      }
    }
    return done === nodes.length;
  }

  private isBefore(one: number, other: number): boolean {
    const { session, position } = this.nodes[one];
    return this.clock[other * this.sessions + session] > position;
  }

  /** A write that comes before a read comes before the version that was read; and whoever read an earlier version comes before a write. */
  private inferEdges(at: number): boolean {
    const { register: about, reads, writes } = this.nodes[at];
    const source = reads === undefined ? undefined : this.version(about, reads).write;
    for (const own of this.writes.get(about)?.values() ?? []) {
      const last = this.findLastWriteBefore(own, at);
      if (last === undefined) {
        // The initial value is read before anybody writes.
        if (reads === 0 && own[0] !== at && !this.isBefore(at, own[0])) this.link(at, own[0]);
        continue;
      }
      if (reads === 0) return false;
      if (source !== undefined && last !== source && !this.isBefore(last, source))
        this.link(last, source);
      if (writes === undefined) continue;
      for (const reader of this.version(about, this.nodes[last].writes as number).readers.values())
        if (reader !== at && !this.isBefore(reader, at)) this.link(reader, at);
    }
    return true;
  }

  /** The last of a session's writes that comes before a node, and is not the node. */
  private findLastWriteBefore(own: readonly number[], at: number): number | undefined {
    const known = this.clock[at * this.sessions + this.nodes[own[0]].session];
    let [low, high] = [0, own.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.nodes[own[middle]].position < known) low = middle + 1;
      else high = middle;
    }
    const last = own[low - 1];
    return last === at ? own[low - 2] : last;
  }
}
