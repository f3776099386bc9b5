// One node of the quorum store that a test drives by hand, and builders for its inputs.
// kit/node-driver.ts explains the lines that the node returns.

import { createPureCore } from "../../../../impl/kit/create-core.ts";
import {
  type QuorumStoreOptions,
  quorumStoreConfig,
} from "../../../../impl/replication/quorum-store/config.ts";
import type { Copy, Version } from "../../../../impl/replication/quorum-store/copies.ts";
import type { KitQuorumStore } from "../../../../impl/replication/quorum-store/protocol.ts";
import type {
  Get,
  Message,
  OperationId,
  Put,
  Result,
  StoreRecord,
} from "../../../../impl/replication/quorum-store/schema.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import type { Core, Durable } from "../../../../impl/runtime/core.ts";
import { NodeDriver } from "../../kit/node-driver.ts";
import { flattenState } from "./flatten-state.ts";

export const createStoreCore = (protocol = store, createCore = createPureCore) =>
  createCore(protocol) as unknown as Core<KitQuorumStore>;

/** By default, this is node a, and the cluster also has the nodes b and c. */
export class TestNode extends NodeDriver<KitQuorumStore> {
  constructor(
    options: Partial<QuorumStoreOptions> = {},
    disk: Durable<KitQuorumStore> = { lsn: 0, records: [] },
    self = "a",
  ) {
    const config = quorumStoreConfig({ nodes: ["a", "b", "c"], catchUp: false, ...options });
    super(createStoreCore(), FORMATTERS, config, self, disk);
  }

  get state() {
    return flattenState(this.memory);
  }

  timeOutOperation(number: number): readonly string[] {
    return this.fireTimer({ type: "operation", number });
  }
}

export const put = (value: string, overrides: Partial<Put> = {}): Put => ({
  type: "put",
  key: "k",
  value,
  ...overrides,
});
export const get = (overrides: Partial<Get> = {}): Get => ({ type: "get", key: "k", ...overrides });
/** An operation id, which is printed as `start.number`. */
export const op = (number: number, start = 1): OperationId => ({ start, number });

/** The version "2:b.1.4" has counter 2, and is from operation 4 after the first start of node b. */
export const copy = (value: string, version: string): Copy => ({
  value,
  version: parseVersion(version),
});
export const parseVersion = (text: string): Version => {
  const [, counter, node, start, operation] = /^(\d+):(.+)\.(\d+)\.(\d+)$/.exec(text)!;
  return { counter: Number(counter), node, start: Number(start), operation: Number(operation) };
};

const formatId = ({ start, number }: OperationId) => `${start}.${number}`;
const formatVersion = ({ counter, node, start, operation }: Version) =>
  `${counter}:${node}.${start}.${operation}`;
const formatCopy = (stored: Copy | null) =>
  stored === null ? "nothing" : `${stored.value}@${formatVersion(stored.version)}`;

const formatMessage = (message: Message): string => {
  switch (message.type) {
    case "Ask":
      return `Ask ${formatId(message.op)} ${message.key}${message.claim ? ` for ${formatVersion(message.claim)}` : ""}`;
    case "Answer":
      if (message.outbid)
        return `Answer ${formatId(message.op)} outbid ${message.outbid} by ${formatVersion(message.promised!)}`;
      return `Answer ${formatId(message.op)} ${formatCopy(message.copy)}`;
    case "Store":
      return `Store ${formatId(message.op)} ${message.key}=${formatCopy(message.copy)}`;
    case "Missed":
      return `Missed ${message.node}`;
    case "Stored":
      return `Stored ${formatId(message.op)}`;
    case "Repair":
      return `Repair ${message.key}=${formatCopy(message.copy)}`;
    case "List":
      return `List ${message.after}`;
    case "Versions": {
      const versions = message.versions.map(
        ({ key, version }) => `${key}=${formatVersion(version)}`,
      );
      return `Versions ${message.after}: ${versions.join(" ")}${message.more ? " ..." : ""}`;
    }
    case "Pull":
      return `Pull ${message.keys.join(" ")}`;
    case "Copies":
      return `Copies ${message.copies.map((stored) => `${stored.key}=${formatCopy(stored.copy)}`).join(" ")}`;
  }
};
const formatRecord = (record: StoreRecord): string => {
  switch (record.type) {
    case "Joining":
      return `Joining ${record.start}`;
    case "Joined":
      return "Joined";
    case "Promised":
      return `Promised ${record.key}@${formatVersion(record.version)}`;
    case "Started":
      return `Started ${record.start}`;
    case "Copy":
      return `Copy ${record.key}=${formatCopy(record.copy)}`;
    case "Write":
      return `Write ${record.session}#${record.seq}@${formatVersion(record.version)}`;
  }
};
const formatResult = (result: Result): string => {
  if (result.type === "written") return `written ${formatVersion(result.version)}`;
  if (result.type === "different") return `different ${result.value}`;
  if (result.type === "keys") return `keys ${result.keys.join(" ")}`;
  if (result.type !== "value") return `${result.type}: ${result.why}`;
  return `value ${result.version === null ? "none" : `${result.value}@${formatVersion(result.version)}`}`;
};

const FORMATTERS = { record: formatRecord, message: formatMessage, result: formatResult };
