// `start` for a system.
import type { SystemDefinition } from "../../specs/language/system/definition.ts";
import { exposeCalls } from "../kit/client.ts";
import type { Logger } from "../kit/logger.ts";
import { start } from "../kit/start.ts";
import { COMMON_OPTION_NAMES } from "../kit/start-options.ts";
import { createLogRateLimiter } from "../runtime/server/run-node.ts";
import { formatAddress } from "../runtime/tcp/address.ts";
import { rejectUnknownOptions } from "../runtime/unknown-options.ts";
import { mapNodesToKinds } from "./members.ts";
import type { SystemStartOptions } from "./public-types.ts";
import { createRequestMethods } from "./system-client.ts";
import { createSystemProtocol } from "./system-protocol.ts";

const OPTION_NAMES = [
  ...COMMON_OPTION_NAMES.filter((name) => name !== "join" && name !== "replace"),
  "names",
  "outside",
  "metrics",
];

export const startSystem = async (
  system: SystemDefinition,
  options: SystemStartOptions<unknown>,
): Promise<object> => {
  rejectUnknownOptions(options, OPTION_NAMES);
  const { names = {}, outside = {}, ...common } = options;
  const protocol = createSystemProtocol(system, { names, outside });
  const started = [...mapNodesToKinds(system, names)].filter(([, kind]) => !(kind.name in outside));
  if (started.length > 1 && options.peers === undefined)
    throw new RangeError(
      `peers: give the address of each node of ${system.name} that you start: ${started.map(([node]) => node).join(", ")}.`,
    );
  const id = options.id ?? (started.length === 1 ? started[0][0] : undefined);
  const { node, status, ended, metricsPort, close } = await start(protocol, {
    ...common,
    ...(id !== undefined && { id }),
    ...(!options.log && !options.logger && { logger: createDefaultLogger() }),
  });
  const { timeoutMs } = options;
  const methods = createRequestMethods(
    system,
    (command) => node.request(command, timeoutMs),
    timeoutMs,
  );
  const reports = { status, ended, metricsPort, address: formatAddress(node.address) };
  return { ...reports, ...exposeCalls(system.name, methods as never, { close }) };
};

const MAX_WARNINGS_PER_SECOND = 2;

/** The events that tell of a lost message. Those of connections are ordinary, and are left out. */
const PRINTED_WARNINGS: readonly unknown[] = ["rejected", "machine", "unsendable"];

/** Prints failures and alarms, as every service does, and also the messages that were not taken. */
const createDefaultLogger = (): Logger => {
  const limit = createLogRateLimiter(MAX_WARNINGS_PER_SECOND);
  const print: Logger["error"] = ({ node }, line) =>
    void process.stderr.write(`quorate: node ${node} ${line}\n`);
  return {
    info: () => undefined,
    warn: (fields, line) => {
      if (!PRINTED_WARNINGS.includes(fields.event)) return;
      const suppressed = limit(String(fields.event));
      if (suppressed === undefined) return;
      print(
        fields,
        suppressed > 0 ? `${line} (${suppressed} similar lines were suppressed)` : line,
      );
    },
    error: print,
  };
};
