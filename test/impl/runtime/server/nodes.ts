// Starts adder nodes with real logs, and clients for them.
import { onTestFinished } from "vitest";
import type { NodeEvent } from "../../../../impl/runtime/server/node-event.ts";
import {
  type NodeOptions,
  type RunningNode,
  startNode,
} from "../../../../impl/runtime/server/start-node.ts";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { type Client, type ClientOptions, connect } from "../../../../impl/runtime/tcp/client.ts";
import type { LogEnvironment } from "../../../../impl/runtime/wal/open-log.ts";
import { closedAddress, fastLimits, loopback } from "../tcp/echo-nodes.ts";
import { type Adder, adder, isCommand, isMessage, isResult } from "./adder.ts";

export const cluster = "two";

export const optionsOf = (self: "a" | "b", data: string): NodeOptions<Adder> => ({
  core: adder,
  config: { peer: self === "a" ? "b" : "a" },
  cluster,
  self,
  data,
  isMessage,
  isCommand,
  peers: { a: closedAddress, b: closedAddress },
  listen: loopback(),
  limits: fastLimits,
});

export interface AdderNode {
  readonly node: RunningNode<Adder>;
  readonly events: NodeEvent<Adder>[];
}

export const startAdder = async (
  self: "a" | "b",
  data: string,
  options: Partial<NodeOptions<Adder>> = {},
  environment?: LogEnvironment,
): Promise<AdderNode> => {
  const events: NodeEvent<Adder>[] = [];
  const onEvent = (event: NodeEvent<Adder>) => void events.push(event);
  const node = await startNode<Adder>(
    { ...optionsOf(self, data), onEvent, ...options },
    environment,
  );
  onTestFinished(() => node.stop());
  return { node, events };
};

export const introduce = (a: AdderNode, b: AdderNode): void => {
  a.node.moved("b", b.node.address);
  b.node.moved("a", a.node.address);
};

export const adderClient = (
  addresses: readonly Address[],
  options: Partial<ClientOptions<Adder>> = {},
): Client<Adder> => {
  const { name: protocol, version } = adder;
  const client = connect<Adder>({
    addresses,
    cluster,
    protocol,
    version,
    isResult,
    limits: fastLimits,
    timeoutMs: 60_000,
    ...options,
  });
  onTestFinished(() => client.close());
  return client;
};

export const add = (amount: number) => ({ type: "Add", amount }) as const;
export const sum = { type: "Sum" } as const;
