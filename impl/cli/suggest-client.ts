// Names the command that can talk to a node which has refused a client of another protocol.
import { PROTOCOLS as KV_PROTOCOLS } from "./kv-options.ts";

/** The commands that talk to two-phase commit, which `quorate ask` does not serve. */
export const COMMIT_CLIENTS = "`quorate transfer`, `quorate account` or `quorate in-doubt`";

/** A refusal names the node's protocol only in its text, which runtime/identity/check-hello.ts writes. */
const NODE_PROTOCOL = /does not match protocol "([\w.-]+)"; check the address/;

/** A replicated log adds the name of its state machine to its own. */
const REPLICATED_LOG = /^(raft|multi-paxos|zab|primary-backup|leader-follower)-(.+)$/;

const describeClient = (protocol: string): string => {
  if (protocol === "two-phase-commit") return COMMIT_CLIENTS;
  if (protocol === "quorum-store")
    return "`quorate put`, `quorate get` or `quorate ask quorum-store`";
  const [, log, machine] = REPLICATED_LOG.exec(protocol) ?? [];
  if (log === undefined)
    return `\`quorate ask ${protocol}\`, or \`quorate ask FILE\` if the protocol is your own`;
  if (log === "raft" && ["lock-service", "commit-coordinator"].includes(machine))
    return `\`quorate ask ${machine}\``;
  if (machine !== "key-value") return `\`quorate ask ${log} --machine FILE\``;
  const ask = `\`quorate ask ${log}\``;
  return KV_PROTOCOLS.some((name) => name === log) ? `\`quorate kv\` or ${ask}` : ask;
};

/** Returns a line to print above a failure, which is empty unless the protocols did not match. */
export const suggestClient = (failure: string): string => {
  const protocol = NODE_PROTOCOL.exec(failure)?.[1];
  return protocol === undefined
    ? ""
    : `quorate: the node runs ${protocol}, so use ${describeClient(protocol)}.\n`;
};
