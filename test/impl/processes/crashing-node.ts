// A node process that kills itself at a crash point. Usage: `crashing-node.ts SETUP_JSON`.
import { DEFAULT_CLUSTER } from "../../../impl/cli/parse-flags.ts";
import { commit } from "../../../impl/commit/two-phase-commit/commit.ts";
import { commitConfig } from "../../../impl/commit/two-phase-commit/config.ts";
import * as commitWire from "../../../impl/commit/two-phase-commit/schema.ts";
import type { Presumed } from "../../../impl/commit/two-phase-commit/variants.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createLiveCore } from "../../../impl/kit/create-core.ts";
import { quorumStoreConfig } from "../../../impl/replication/quorum-store/config.ts";
import { store } from "../../../impl/replication/quorum-store/store.ts";
import * as storeWire from "../../../impl/replication/quorum-store/validation.ts";
import type { NodeId, Protocol } from "../../../impl/runtime/core.ts";
import { type RunOptions, runNode } from "../../../impl/runtime/server/run-node.ts";
import type { Address } from "../../../impl/runtime/tcp/address.ts";
import { createCrashInjector } from "./crash-injector.ts";
import type { ChildMessage, ParentMessage } from "./crash-point.ts";

export interface Setup {
  readonly self: NodeId;
  /** The order of the keys is the order of the nodes. */
  readonly peers: Readonly<Record<NodeId, Address>>;
  readonly data: string;
  readonly initialise: boolean;
  /**
   * If set, runs this variant of two-phase commit with the first node as coordinator. Otherwise
   * runs a quorum store.
   */
  readonly presumed?: Presumed;
}

const setup: Setup = JSON.parse(process.argv[2]);
const { self, peers, data, initialise, presumed } = setup;
const nodes = Object.keys(peers);

const run = <P extends Protocol>(
  protocol: Pick<RunOptions<P>, "core" | "config" | "isMessage" | "isCommand">,
) => {
  const { crashAt, onEvent, environment } = createCrashInjector<P>();
  const notifyParent = (message: ChildMessage) => process.send?.(message);
  process.on("message", (message: ParentMessage) => {
    crashAt(message.crashAt);
    notifyParent({ armed: true });
  });
  const limits = { backoffMs: [5, 50] } as const;
  return runNode<P>(
    { ...protocol, cluster: DEFAULT_CLUSTER, self, peers, data, initialise, limits, onEvent },
    () => notifyParent({ ready: true }),
    environment,
  );
};

const runCommit = (presumption: Presumed) => {
  const [coordinator, ...participants] = nodes;
  // Short timeouts keep the tests fast.
  const milliseconds = { votes: [300, 500], again: [30, 60], inDoubt: [30, 60] } as const;
  // An in-doubt store takes over immediately, so that takeovers are frequent.
  const config = commitConfig({
    coordinator,
    participants,
    presumed: presumption,
    milliseconds,
    takesOverAfter: 0,
  });
  return run({
    core: createLiveCore(commit),
    config: resolveConfig(commit, { ...config, nodes }),
    isMessage: commitWire.isMessage,
    isCommand: commitWire.isCommand,
  });
};

const runStore = () => {
  const config = quorumStoreConfig({ nodes, retry: { milliseconds: [50, 100], times: 20 } });
  return run({
    core: createLiveCore(store),
    config: resolveConfig(store, config),
    isMessage: storeWire.isMessage,
    isCommand: storeWire.isCommand,
  });
};

process.exitCode = await (presumed === undefined ? runStore() : runCommit(presumed));
if (process.connected) process.disconnect();
