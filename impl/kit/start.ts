// A node of a protocol inside a program: `await start(raft(counter), { id, peers, data })`.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { NodeId } from "../runtime/core.ts";
import { formatNodeEvent } from "../runtime/server/node-event.ts";
import { fixedPeers, withSettings } from "../runtime/server/settings.ts";
import { type NodeOptions, type RunningNode, startNode } from "../runtime/server/start-node.ts";
import { type AddressLike, formatAddress, toAddress } from "../runtime/tcp/address.ts";
import { limitsForText } from "../runtime/tcp/limits.ts";
import { loadTlsCredentials, type TlsOptions } from "../runtime/tcp/tls.ts";
import { IDENTITY_FILE } from "../runtime/wal/metadata.ts";
import { type Calls, createCalls, type Given } from "./client.ts";
import { withRequestTime } from "./clock.ts";
import { resolveConfig } from "./config.ts";
import { createLiveCore, type RuntimeTypes } from "./create-core.ts";
import type { Protocol } from "./protocol.ts";
import { compiledUnionOf, type Schema } from "./schema.ts";

// What `startNode` and `runNode` need to run a protocol that is declared with the kit.

type NodePlacement<W extends Schema, S> = Pick<
  NodeOptions<RuntimeTypes<W, S>>,
  "self" | "peers" | "data" | "listen" | "initialise" | "replace" | "security" | "onEvent"
>;

export interface KitNodeOptions<W extends Schema, S> extends NodePlacement<W, S> {
  readonly cluster?: string;
  /** The protocol's own settings. What is left out has its default. */
  readonly config?: object;
  /** A new node, which is no member of the cluster until that adds it. */
  readonly join?: boolean;
}

/** A segment of the log: less could not be deleted. */
const SLACK_BYTES = 2 ** 24;

/** Throws a RangeError that names what is wrong with the configuration. */
export const buildNodeOptions = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  { cluster = "quorate", config, join = false, ...place }: KitNodeOptions<W, S>,
): NodeOptions<RuntimeTypes<W, S>> => {
  const messages = compiledUnionOf(protocol.schema.messages);
  if (join && !protocol.members)
    throw new RangeError(`join: the members of ${protocol.name} are fixed when it is initialised`);
  const nodes = Object.keys(place.peers).filter((id) => !join || id !== place.self);
  if (nodes.length === 0) throw new RangeError("join: peers: none of the nodes that run is named");
  const addresses = Object.entries(place.peers).map(([id, address]) => [
    id,
    formatAddress(address),
  ]);
  const configured = resolveConfig(protocol, {
    ...config,
    nodes,
    addresses: Object.fromEntries(addresses),
  });
  return {
    ...place,
    cluster,
    core: withRequestTime(
      createLiveCore(protocol, { gathers: true, slackBytes: SLACK_BYTES }),
      protocol.schema.commands,
    ),
    config: configured,
    ...(protocol.longestCommand && { limits: limitsForText(protocol.longestCommand(configured)) }),
    isMessage: (value): value is never => z.validate(messages, value),
    // Whoever asks for something that makes no sense is told so by the core.
    isCommand: (value): value is never =>
      typeof value === "object" && value !== null && "type" in value,
    ...(protocol.checks as object | undefined),
  };
};

/** Where a node stands, whatever protocol it runs. */
export interface CommonStartOptions {
  /** The folder of its log. */
  readonly data: string;
  /** The name of this node, one of `peers`: "a" for one that is alone. */
  readonly id?: NodeId;
  /** All nodes of the cluster, this one included, as `{ a: "10.0.0.1:7601", … }`. Without it, the node is alone. */
  readonly peers?: Readonly<Record<NodeId, AddressLike>>;
  /** Where it listens, if not at its address in `peers`. Port 0 lets the system choose. */
  readonly listen?: AddressLike;
  readonly cluster?: string;
  /**
   * Whether the folder is that of a node which never ran before. If this is left out, a folder without a log is: should it be
   * a disk that was lost, the other nodes remember the old one and refuse this one.
   */
  readonly initialise?: boolean;
  /** It takes its own place after its disk was lost, on a folder without a log, and catches up from all others before it counts. */
  readonly replace?: boolean;
  /** For a node that never ran before: the cluster runs already, and this node is no member until it is added. */
  readonly join?: boolean;
  /** How long a request waits for its answer: 10,000. */
  readonly timeoutMs?: number;
  /** Files of a certificate, its key and the authority that all nodes and clients share. Without them nothing is encrypted. */
  readonly tls?: TlsOptions;
  /** Is told what happens to the node, in lines for operators. */
  readonly log?: (line: string) => void;
}

export interface StartOptions<W extends Schema> extends CommonStartOptions {
  /** The protocol's own settings. What is left out has its default. */
  readonly config?: Given<W["config"]>;
}

/** It is asked as a client is, without a connection. */
export type Started<W extends Schema, S> = Calls<W> & {
  /** Stops the node. What was answered stays on disk. */
  readonly close: () => Promise<void>;
  /** The node itself: its address, its state, and when it ends. */
  readonly node: RunningNode<RuntimeTypes<W, S>>;
};

/** Rejects when the node cannot start: with a `LogError` if its log cannot be opened, or with the system's error if it cannot listen. */
export const start = async <W extends Schema, S>(
  protocol: Protocol<W, S>,
  options: StartOptions<W>,
): Promise<Started<W, S>> => {
  const place = resolveStartOptions(options);
  // Where members can change, the log says who they are.
  const settings = protocol.members ? {} : fixedPeers(Object.keys(place.peers));
  const all = buildNodeOptions(protocol, { ...place, config: options.config ?? {} });
  const node = await withSettings(
    place.data,
    settings,
    () => startNode(all),
    (started) => started.stop(),
  );
  const calls = createCalls(protocol, (command) =>
    node.request(command as never, options.timeoutMs),
  );
  return { ...calls, close: node.stop, node };
};

/** What `startNode` wants to know of it. */
export const resolveStartOptions = (standing: CommonStartOptions) => {
  const {
    data,
    id,
    peers,
    listen,
    cluster = "quorate",
    initialise,
    replace = false,
    join: joins = false,
    tls,
    log,
  } = standing;
  const at = listen === undefined ? undefined : toAddress(listen);
  const all = Object.fromEntries(
    Object.entries(peers ?? {}).map(([node, place]) => [node, toAddress(place)]),
  );
  const self = id ?? (Object.keys(all).length === 0 ? "a" : undefined);
  if (self === undefined || (peers !== undefined && !(self in all)))
    throw new RangeError(
      `id: ${self ?? "nothing"} is none of the nodes in \`peers\`: ${Object.keys(all).join(", ")}`,
    );
  const alone = { [self]: at ?? { host: "127.0.0.1", port: 0 } };
  return {
    ...{ self, data, cluster, join: joins, peers: peers === undefined ? alone : all },
    ...(at !== undefined && { listen: at }),
    initialise: replace || (initialise ?? !existsSync(join(data, IDENTITY_FILE))),
    replace,
    security: tls && loadTlsCredentials(tls),
    onEvent: (event: Parameters<typeof formatNodeEvent>[0]) => {
      const text = log && formatNodeEvent(event);
      if (text !== undefined) log?.(text);
    },
  };
};
