// Keeps a second process of a peer's name, a twin, from displacing the one that answers at the
// peer's address. A twin runs on a copy of the folder, or was started with --replace elsewhere.
//
// A peer that restarts after its host has vanished looks the same at first, because the link to its
// last run is still open. So a caller only has to wait, until that link ends or shows a sign of life.
import type { NodeId } from "../core.ts";
import { getRun, type NodeHello } from "./hello.ts";
import { createRefusal, quote, type Refusal } from "./refusal.ts";

/** An open connection from this node to a peer. */
export interface OpenLink {
  readonly address: string;
  /** The `performance.now` time at which the last bytes arrived. */
  readonly heardAt: number;
  /** Asks over a new connection which disk is at the address now. It must not reject. */
  requestIncarnation(): Promise<string | undefined>;
}

interface RunningPeer {
  readonly hello: NodeHello;
  twin?: { readonly run: string | undefined; readonly firstCallAt: number };
}

/** Bytes that arrive this soon after a twin's call may have been sent before it. */
const MAX_DELAY_BEATS = 2;

export class Twins {
  readonly #beatMs: number;
  readonly #running = new Map<NodeId, RunningPeer>();

  constructor(beatMs: number) {
    this.#beatMs = beatMs;
  }

  /** Notes the run that has answered at a peer's address. */
  noteAnswer(hello: NodeHello): void {
    this.#running.set(hello.node, { hello });
  }

  forget(peer: NodeId): void {
    this.#running.delete(peer);
  }

  /** Whether another run than the caller was the last to answer at its address. */
  isOtherRun(caller: NodeHello): boolean {
    const running = this.#running.get(caller.node);
    return running !== undefined && getRun(running.hello) !== getRun(caller);
  }

  /** Refuses a caller that is not the run at the other end of `link`. */
  async check(caller: NodeHello, link: OpenLink): Promise<Refusal | undefined> {
    const running = this.#running.get(caller.node);
    const run = getRun(caller);
    if (running === undefined || !this.isOtherRun(caller)) return undefined;
    const isCopy = caller.incarnation === running.hello.incarnation;
    // The address may lead to the replacement already, while open connections stay with the old host.
    if (!isCopy && (await link.requestIncarnation()) === caller.incarnation) return undefined;

    if (running.twin === undefined || running.twin.run !== run)
      running.twin = { run, firstCallAt: performance.now() };
    if (link.heardAt <= running.twin.firstCallAt + MAX_DELAY_BEATS * this.#beatMs)
      return createRefusal("late", `the last connection to ${quote(caller.node)} is still open`);

    const evidence = `another node ${quote(caller.node)} is running at ${link.address}`;
    if (!isCopy)
      return createRefusal(
        "self",
        `${evidence}. If this node is meant for another cluster, stop it and correct its peer addresses. Otherwise it takes over once that node stops`,
      );
    // A copy must stop. If it kept calling, it would get in as soon as the original restarted.
    const why = `${evidence}, and this folder is a copy of that node's. ${COPY_ADVICE}`;
    return { code: "self", why, forgot: true, hasAdvice: true };
  }
}

export const COPY_ADVICE =
  "To make a separate cluster, use backup and restore. To move a node, stop it before you copy its folder";
