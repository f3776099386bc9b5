// `quorate run NAME` and `quorate ask NAME` for protocols that are declared with the kit. Their options follow from the declaration,
// which is loaded when the command is called.
import type { Command } from "commander";
import { type ClientOptions, connect } from "../kit/client.ts";
import { withoutClock } from "../kit/clock.ts";
import { flagName, parseFlags } from "../kit/flags.ts";
import type { Protocol } from "../kit/protocol.ts";
import type { FieldTypes, Schema, Tagged, Variants } from "../kit/schema.ts";
import { buildNodeOptions } from "../kit/start.ts";
import { fixedPeers } from "../runtime/server/settings.ts";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import { addFields, addOptions, type OptionTable } from "./command-table.ts";
import {
  type AskFlags,
  anyNodeOption,
  askOptions,
  type RunFlags,
  type RunStoreFlags,
  runOptions,
  runStoreOptions,
} from "./node-options.ts";
import {
  DEFAULT_CLUSTER,
  loadTlsFiles,
  parseAddressFlag,
  parseMembers,
  parseTlsFlags,
  requireFlag,
  withFlagErrors,
} from "./parse-flags.ts";
import { EXIT_DONE, EXIT_NOT_DONE, EXIT_UNKNOWN, printResult } from "./request.ts";
import { serve } from "./serve.ts";

type AnyProtocol = Protocol<Schema, unknown>;
type FlagTexts = Readonly<Record<string, string | undefined>>;
type ExitCallback = (status: number) => void;

/** What can be asked, and how. */
export interface Service {
  readonly name: string;
  readonly commands: Variants;
  readonly connect: (options: ClientOptions) => Record<
    string,
    (fields: object) => Promise<object>
  > & {
    readonly close: () => Promise<void>;
  };
}

/** Settings that must stay as they were at the first start, with the reason. */
export type FixedSettings = Readonly<Record<string, string>>;

const machineOption: OptionTable<{ readonly machine?: string }> = {
  machine: {
    flags: "--machine <file>",
    description: "of a replicated log: the module whose state machine it carries",
  },
};

interface JoinFlags {
  readonly join?: true;
}
type ReplaceFlags = Pick<RunStoreFlags, "replace">;

const replaceOption: OptionTable<ReplaceFlags> = { replace: runStoreOptions.replace };

const joinOption: OptionTable<JoinFlags> = {
  join: {
    flags: "--join",
    description:
      "create the folder of a new node for a cluster that runs; `quorate ask … add-member` makes it a member",
  },
};

/** For those that carry the key-value store. */
const redisOption: OptionTable<{ readonly redis?: string }> = {
  redis: {
    flags: "--redis <port>",
    description:
      "serve clients of Redis, too, on this port of this machine, or on host:port; the store must be the built-in one",
  },
};
const REDIS_PROTOCOLS = ["raft", "multi-paxos", "zab", "primary-backup"];
/** An entry holds the commands of many clients, so that fewer entries say as much. */
const REDIS_DEFAULTS = { keep: 1_000 } as const;

export const installRun = (
  running: Command,
  name: string,
  protocol: AnyProtocol,
  done: ExitCallback,
  fixed: FixedSettings = {},
): void => {
  const command = running.command(name).description(`run a node of ${protocol.name}`);
  if (REDIS_PROTOCOLS.includes(name)) addOptions(command, redisOption);
  if (protocol.members) addOptions(command, joinOption);
  if (protocol.replacing) addOptions(command, replaceOption);
  addOptions(addFields(command, protocol.schema.config), {
    ...runOptions,
    ...machineOption,
  }).action(async () => {
    const flags = command.opts<RunFlags & JoinFlags & ReplaceFlags & FlagTexts>();
    const { self, nodes, peers, listen } = parseMembers(flags);
    const data = requireFlag(flags.data, `--data data/${self}`);
    const options = withFlagErrors(() =>
      buildNodeOptions(protocol, {
        ...{ self, peers, listen, data },
        cluster: flags.cluster ?? DEFAULT_CLUSTER,
        initialise: flags.initialise ?? flags.join ?? flags.replace ?? false,
        replace: flags.replace ?? false,
        join: flags.join ?? false,
        config: {
          ...(flags.redis !== undefined && REDIS_DEFAULTS),
          ...parseFlags(protocol.schema.config, flags),
        },
      }),
    );
    const config = options.config as Readonly<Record<string, unknown>>;
    const kept = Object.entries(fixed).map(([field, why]) => [
      flagName(field),
      { value: String(config[field]), why },
    ]);
    // Where members can change, the log says who they are.
    const members = protocol.members ? {} : fixedPeers(nodes);
    const settings = { ...members, ...Object.fromEntries(kept) };
    const joining = { ...options, isJoining: flags.join ?? false };
    if (flags.redis === undefined) return done(await serve(joining, settings, flags));
    const { serveWithRedis } = await import("./serve-with-redis.ts");
    done(await serveWithRedis(protocol, flags.redis, joining, settings, flags));
  });
};

export const createService = (protocol: AnyProtocol): Service => ({
  name: protocol.name,
  commands: protocol.schema.commands,
  connect: (options) => connect(protocol, options) as unknown as ReturnType<Service["connect"]>,
});

const ASK_HELP = `The answer is a line of JSON.

Exit status:
  0  there is an answer
  1  the command is refused
  3  not known: it may have happened, or happen yet
  2  an error: the call is wrong`;

/** What a request says, as its options: `--key --value`. */
const formatFieldFlags = (fields: FieldTypes): string =>
  Object.keys(withoutClock(fields)).map(flagName).join(" ");

export const installAsk = (
  asking: Command,
  name: string,
  service: Service,
  done: ExitCallback,
): void => {
  const all = addOptions(
    asking.command(name).description(`ask a node of ${service.name}`),
    machineOption,
  );
  for (const [type, fields] of Object.entries(service.commands)) {
    const command = all
      .command(type)
      .description(formatFieldFlags(fields))
      .addHelpText("after", `\n${ASK_HELP}`);
    addOptions(addFields(command, withoutClock(fields)), {
      ...askOptions,
      at: anyNodeOption,
      ...machineOption,
    }).action(async () => {
      const flags = command.opts<AskFlags & FlagTexts>();
      const given = withFlagErrors(() => parseFlags(fields, flags));
      done(await runAskCommand(service, type, given, flags));
    });
  }
};

const runAskCommand = async (
  service: Service,
  type: string,
  fields: object,
  flags: AskFlags,
): Promise<number> => {
  const at = requireFlag(flags.at, "--at 127.0.0.1:7001");
  loadTlsFiles(flags);
  const client = service.connect({
    ...parseTlsFlags(flags),
    at: at.split(",").map((one) => parseAddressFlag("--at", one.trim())),
    cluster: flags.cluster ?? DEFAULT_CLUSTER,
    timeoutMs: (flags.timeout ?? 10) * 1000,
  });
  try {
    const answer = (await client[type](fields)) as Tagged & { readonly why?: string };
    const status =
      answer.type === "refused"
        ? EXIT_NOT_DONE
        : answer.type === "unknown"
          ? EXIT_UNKNOWN
          : EXIT_DONE;
    return printResult(status, JSON.stringify(answer), answer, flags);
  } catch (error) {
    if (!(error instanceof RequestFailed)) throw error;
    return printResult(
      EXIT_UNKNOWN,
      error.message,
      { type: "no-answer", why: error.message, sent: error.outcome === "unknown" },
      flags,
    );
  } finally {
    await client.close();
  }
};
