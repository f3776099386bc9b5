// Holds back a node whose log is new, because its empty folder may stand in place of the real one.
// Its peers can tell (../identity/first-roll-call.ts), and so can members that it does not list
// (../identity/founding.ts). The node serves once neither has objected.
import type { NodeId, Protocol } from "../core.ts";
import { beginFirstRollCall, FirstRollCall, readMetPeers } from "../identity/first-roll-call.ts";
import { beginWaitForCallers, Founding, mustWaitForCallers } from "../identity/founding.ts";
import { getMaxRedialMs } from "../tcp/dialer.ts";
import { DEFAULT_LIMITS } from "../tcp/limits.ts";
import type { LogIdentity } from "../wal/metadata.ts";
import type { NodeOptions } from "./running-node.ts";

type Options<P extends Protocol> = NodeOptions<P> & Required<Pick<NodeOptions<P>, "listen">>;

const isFounder = <P extends Protocol>({ join, replace }: Options<P>): boolean => !join && !replace;

/** Fixed members are all in the list of peers, and nobody knows a port that the system chooses. */
const mayHaveUnlistedCallers = <P extends Protocol>({ core, listen }: Options<P>): boolean =>
  core.members !== undefined && listen.port !== 0;

/** Records in the folder what the node must wait for. Call it just before the log is created. */
export const markFirstStart = async <P extends Protocol>(options: Options<P>): Promise<void> => {
  const { self, peers, data, awaitsPeers } = options;
  if (awaitsPeers && Object.keys(peers).some((peer) => peer !== self))
    await beginFirstRollCall(data);
  if (isFounder(options) && mayHaveUnlistedCallers(options)) await beginWaitForCallers(data);
};

export class FirstStart<P extends Protocol> {
  /** Undefined if the log has served in an earlier run, or founds no cluster. */
  readonly founding: Founding | undefined;
  /** Undefined once the node has met all its peers, or if it need not. */
  #rollCall: FirstRollCall | undefined;
  #isWaiting: boolean;

  /** @throws Error if the log has given way to a living cluster. */
  constructor(options: Options<P>, identity: LogIdentity, fail: (error: unknown) => void) {
    const { self, data, initialise = false } = options;
    const peers = Object.keys(options.peers);
    const waitsForCallers = mustWaitForCallers(data, identity.incarnation) && isFounder(options);
    const met = readMetPeers(data);
    this.#rollCall = met && new FirstRollCall({ self, data, peers, fail }, met);
    this.#isWaiting = waitsForCallers || met !== undefined;
    const backoffMs = options.limits?.backoffMs ?? DEFAULT_LIMITS.backoffMs;
    const redialMs = {
      unanswered: getMaxRedialMs(backoffMs, false),
      refused: getMaxRedialMs(backoffMs, true),
    };
    if (isFounder(options) && (initialise || this.#isWaiting))
      this.founding = new Founding({ identity, data, peers, waitsForCallers, redialMs, fail });
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Resolves when the node may serve, unless it stops first. Returns undefined if it need not wait. */
  wait(): Promise<unknown> | undefined {
    if (!this.#isWaiting) return undefined;
    const metPeers = this.#rollCall?.done.then(() => {
      this.#rollCall = undefined;
    });
    const { founding } = this;
    return Promise.all([metPeers, founding?.waitsForCallers && founding.waitForCallers()]);
  }

  noteServing(): void {
    this.#isWaiting = false;
    this.founding?.noteServing();
  }

  /** Says why the node does not serve yet, if it waits. */
  describeWait(): string | undefined {
    return this.#isWaiting ? (this.#rollCall ?? this.founding)?.describeWait() : undefined;
  }

  /** Names what the node waits for, for its status. */
  formatAwaited(): string | undefined {
    return this.#isWaiting ? (this.#rollCall?.formatMissing() ?? "callers") : undefined;
  }

  /** Reports a peer that has accepted this node's call. */
  noteAnswered(peer: NodeId): void {
    this.#rollCall?.noteAnswered(peer);
    this.founding?.noteAnswered(peer);
  }

  /** Reports a peer whose call this node has accepted. */
  noteCalled(peer: NodeId): void {
    this.#rollCall?.noteCalled(peer);
  }

  /** Call this at each heartbeat. Returns an alarm at the first one for which there is one. */
  noteBeat(): string | undefined {
    return this.#rollCall?.noteBeat();
  }

  findAlarm(): string | undefined {
    return this.#rollCall?.findAlarm();
  }

  /** Resolves when nothing more is written to the folder. */
  async close(): Promise<void> {
    await Promise.all([this.#rollCall?.close(), this.founding?.close()]);
  }
}
