// A node that also serves clients of Redis.

import { SpecError } from "../../specs/language/spec-error.ts";
import { type Calls, createCalls } from "../kit/client.ts";
import type { Protocol } from "../kit/protocol.ts";
import type { Schema } from "../kit/schema.ts";
import type { Protocol as RuntimeProtocol } from "../runtime/core.ts";
import type { RunOptions } from "../runtime/server/run-node.ts";
import { formatAddress } from "../runtime/tcp/address.ts";
import { keyValue } from "../services/key-value/key-value.ts";
import { startRedis } from "../services/key-value/redis/start-redis.ts";
import type { KeyValueNode } from "../services/key-value/redis/store-client.ts";
import { parseAddressFlag } from "./parse-flags.ts";
import { serve } from "./serve.ts";
import type { Settings } from "./settings.ts";

export const serveWithRedis = async <P extends RuntimeProtocol>(
  protocol: Protocol<Schema, unknown>,
  at: string,
  options: RunOptions<P>,
  settings: Settings,
  flags: Parameters<typeof serve>[2],
): Promise<number> => {
  const { commands } = protocol.schema;
  if (Object.entries(keyValue.commands).some(([type, fields]) => commands[type] !== fields))
    throw new SpecError(
      "--redis: only the built-in key-value store serves clients of Redis; leave --machine out",
    );
  const listen = parseAddressFlag("--redis", at);
  let begin: (node: Calls<Schema>) => void = () => undefined;
  const started = new Promise<Calls<Schema>>((resolve) => {
    begin = resolve;
  });
  const asked = (name: "run" | "read") => async (command: object) =>
    (await started)[name](command as never);
  // It listens first: a port that is taken is told before the node has done anything.
  const server = await startRedis({ run: asked("run"), read: asked("read") } as KeyValueNode, {
    listen,
  }).catch((error) => {
    throw new SpecError(`--redis: cannot listen at ${formatAddress(listen)}: ${error.message}`);
  });
  process.stdout.write(`clients of Redis are served at ${formatAddress(server.address)}\n`);
  try {
    return await serve(options, settings, flags, (node) =>
      begin(createCalls(protocol, (command) => node.request(command as never))),
    );
  } finally {
    await server.close();
  }
};
