// What `startNode` and `runNode` need to run a protocol that is declared with the kit.
import { z } from "zod";
import type { NodeOptions } from "../runtime/server/start-node.ts";
import { formatAddress } from "../runtime/tcp/address.ts";
import { limitsForText } from "../runtime/tcp/limits.ts";
import { withRequestTime } from "./clock.ts";
import { resolveConfig } from "./config-of.ts";
import { createLiveCore, type RuntimeTypes } from "./core-of.ts";
import type { Protocol } from "./protocol.ts";
import { compiledUnionOf, type Schema } from "./schema.ts";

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
