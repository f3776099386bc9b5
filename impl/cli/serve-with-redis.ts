// `quorate run … --redis`: runs a node together with a Redis server in front of it.

import { SpecError } from "../../specs/language/spec-error.ts";
import { type Calls, createCalls } from "../kit/client.ts";
import type { Protocol } from "../kit/protocol.ts";
import type { Schema } from "../kit/schema.ts";
import type { Protocol as RuntimeProtocol } from "../runtime/core.ts";
import type { RunOptions } from "../runtime/server/run-node.ts";
import type { FixedSettings } from "../runtime/server/settings.ts";
import { formatAddress } from "../runtime/tcp/address.ts";
import { keyValue } from "../services/key-value/key-value.ts";
import { startRedis } from "../services/key-value/redis/start-redis.ts";
import type { KeyValueNode } from "../services/key-value/redis/store-client.ts";
import { parseAddressFlag } from "./parse-flags.ts";
import { serve } from "./serve.ts";

export const serveWithRedis = async <P extends RuntimeProtocol>(
  protocol: Protocol<Schema, unknown>,
  at: string,
  options: RunOptions<P>,
  settings: FixedSettings,
  flags: Parameters<typeof serve>[2],
): Promise<number> => {
  const { commands } = protocol.schema;
  if (Object.entries(keyValue.commands).some(([type, fields]) => commands[type] !== fields))
    throw new SpecError("--redis works only with the built-in key-value store; remove --machine");
  const listen = parseAddressFlag("--redis", at);
  let onStarted: (node: Calls<Schema>) => void = () => undefined;
  const started = new Promise<Calls<Schema>>((resolve) => {
    onStarted = resolve;
  });
  const forward = (name: "run" | "read") => async (command: object) =>
    (await started)[name](command as never);
  // Listen first, so that a port in use is reported before the node changes anything. Redis
  // commands wait until the node has started.
  const server = await startRedis({ run: forward("run"), read: forward("read") } as KeyValueNode, {
    listen,
  }).catch((error) => {
    throw new SpecError(`--redis: cannot listen at ${formatAddress(listen)}: ${error.message}`);
  });
  process.stdout.write(`clients of Redis are served at ${formatAddress(server.address)}\n`);
  try {
    return await serve(options, settings, flags, (node) =>
      onStarted(createCalls(protocol, (command) => node.request(command as never))),
    );
  } finally {
    await server.close();
  }
};
