import { onTestFinished } from "vitest";
import { DEFAULT_CLUSTER } from "../../../impl/cli/parse-flags.ts";
import type { QuorumStore } from "../../../impl/replication/quorum-store/protocol.ts";
import { store } from "../../../impl/replication/quorum-store/store.ts";
import { isBound, isResult } from "../../../impl/replication/quorum-store/validation.ts";
import type { Address } from "../../../impl/runtime/tcp/address.ts";
import { type Client, connect } from "../../../impl/runtime/tcp/client.ts";

/** Connects to one replica. The client is closed when the test ends. */
export const storeClient = (address: Address): Client<QuorumStore> => {
  const { name, version } = store;
  const client = connect<QuorumStore>({
    addresses: [address],
    cluster: DEFAULT_CLUSTER,
    protocol: name,
    version,
    isResult,
    isBound,
    limits: { backoffMs: [5, 50] },
    timeoutMs: 600_000,
  });
  onTestFinished(() => client.close());
  return client;
};
