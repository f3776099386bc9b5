// `quorate run quorum-store`: builds the store's configuration from the flags and starts a node.
import { SpecError } from "../../specs/language/spec-error.ts";
import { parseFlags } from "../kit/flags.ts";
import type { FieldTypes } from "../kit/schema.ts";
import { buildNodeOptions } from "../kit/start.ts";
import {
  type QuorumStoreConfig,
  type QuorumStoreOptions,
  quorumStoreConfig,
} from "../replication/quorum-store/config.ts";
import { quorumStoreSchema } from "../replication/quorum-store/schema.ts";
import { store } from "../replication/quorum-store/store.ts";
import type { NodeId } from "../runtime/core.ts";
import { fixedPeers } from "../runtime/server/settings.ts";
import type { RunStoreFlags } from "./node-options.ts";
import { printToStderr } from "./output.ts";
import { DEFAULT_CLUSTER, parseMembers, requireFlag, withFlagErrors } from "./parse-flags.ts";
import { serve } from "./serve.ts";

const { nodes: _nodes, ...settings } = quorumStoreSchema.config;

/** The settings that become flags. The nodes come from `--peers`. */
export const storeFields: FieldTypes = settings;

export const runQuorumStore = async (
  _: readonly string[],
  flags: RunStoreFlags,
): Promise<number> => {
  const { self, nodes, peers, listen } = parseMembers(flags);
  const data = requireFlag(flags.data, `--data data/${self}`);
  const config = buildConfig(nodes, flags);
  warnIfQuorumsDisjoint(config);
  const cluster = flags.cluster ?? DEFAULT_CLUSTER;
  const replace = flags.replace ?? false;
  if (replace && nodes.length === 1)
    throw new SpecError(
      "--replace: there is no other node to recover the data from; use --initialise to start empty",
    );
  const initialise = replace || (flags.initialise ?? false);
  const options = buildNodeOptions(store, {
    config,
    cluster,
    self,
    peers,
    listen,
    data,
    initialise,
    replace,
  });
  return serve(options, fixedPeers(nodes), flags);
};

/** In UTF-16 units. A longer value might not fit into a network frame. */
const MAX_VALUE_LENGTH = 5_000_000;

const buildConfig = (nodes: readonly NodeId[], flags: RunStoreFlags): QuorumStoreConfig => {
  const { read, write, maxValue } = flags;
  // Commander gives booleans for --no-write-back and --no-read-repair, and the schema's parser
  // takes text.
  const texts = Object.fromEntries(
    Object.entries(flags).map(([name, value]) => [name, String(value)]),
  );
  const options: Partial<QuorumStoreOptions> = withFlagErrors(() => parseFlags(storeFields, texts));
  const maxLength = maxValue ?? options.limits?.value;
  if (maxLength !== undefined && maxLength > MAX_VALUE_LENGTH) {
    const flag = maxValue === undefined ? "--limits" : "--max-value";
    throw new SpecError(
      `${flag}: ${maxLength} is too long; at most ${MAX_VALUE_LENGTH} is allowed`,
    );
  }
  return withFlagErrors(() =>
    quorumStoreConfig({
      ...options,
      nodes,
      ...(read === undefined ? {} : { read }),
      ...(write === undefined ? {} : { write }),
      ...(maxValue === undefined ? {} : { limits: { ...options.limits, value: maxValue } }),
    }),
  );
};

const warnIfQuorumsDisjoint = ({ nodes, read, write }: QuorumStoreConfig): void => {
  if (read + write > nodes.length) return;
  printToStderr(
    `quorate: with --read ${read} and --write ${write} of ${nodes.length} nodes, the quorums may not overlap, so a get may miss the latest put\n`,
  );
};
