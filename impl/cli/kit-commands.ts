// `quorate run NAME` and `quorate ask NAME` for protocols that are declared with the kit. Their options follow from the declaration,
// which is loaded when the command is called.
import type { Command } from "commander";
import { type ClientOptions, connect } from "../kit/client.ts";
import { withoutClock } from "../kit/clock.ts";
import { flagName, parseFlags } from "../kit/flags.ts";
import { buildNodeOptions } from "../kit/node-options.ts";
import type { Protocol } from "../kit/protocol.ts";
import type { FieldTypes, Schema, Tagged, Variants } from "../kit/schema.ts";
import { fixedPeers } from "../runtime/server/settings.ts";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import { asFlags } from "./as-flags.ts";
import { addFields, addOptions, type OptionTable } from "./command-table.ts";
import { addressIn, CLUSTER, membersOf } from "./members.ts";
import {
  type AskFlags,
  anyNode,
  askOptions,
  type RunFlags,
  type RunStoreFlags,
  runOptions,
  runStoreOptions,
} from "./node-options.ts";
import { required } from "./required.ts";
import { DONE, NOT_DONE, NOT_KNOWN, say } from "./say.ts";
import { securityIn, tlsIn } from "./security-in.ts";
import { serve } from "./serve.ts";

type AnyProtocol = Protocol<Schema, unknown>;
type Texts = Readonly<Record<string, string | undefined>>;
type Done = (status: number) => void;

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
export type Fixed = Readonly<Record<string, string>>;

const machine: OptionTable<{ readonly machine?: string }> = {
  machine: {
    flags: "--machine <file>",
    says: "of a replicated log: the module whose state machine it carries",
  },
};

interface JoinFlags {
  readonly join?: true;
}
type ReplaceFlags = Pick<RunStoreFlags, "replace">;

const replacing: OptionTable<ReplaceFlags> = { replace: runStoreOptions.replace };

const join: OptionTable<JoinFlags> = {
  join: {
    flags: "--join",
    says: "create the folder of a new node for a cluster that runs; `quorate ask … add-member` makes it a member",
  },
};

/** For those that carry the key-value store. */
const redis: OptionTable<{ readonly redis?: string }> = {
  redis: {
    flags: "--redis <port>",
    says: "serve clients of Redis, too, on this port of this machine, or on host:port; the store must be the built-in one",
  },
};
const REDIS = ["raft", "multi-paxos", "zab", "primary-backup"];
/** An entry holds the commands of many clients, so that fewer entries say as much. */
const KEPT = { keep: 1_000 } as const;

export const installRun = (
  running: Command,
  name: string,
  protocol: AnyProtocol,
  done: Done,
  fixed: Fixed = {},
): void => {
  const command = running.command(name).description(`run a node of ${protocol.name}`);
  if (REDIS.includes(name)) addOptions(command, redis);
  if (protocol.members) addOptions(command, join);
  if (protocol.replacing) addOptions(command, replacing);
  addOptions(addFields(command, protocol.schema.config), { ...runOptions, ...machine }).action(
    async () => {
      const flags = command.opts<RunFlags & JoinFlags & ReplaceFlags & Texts>();
      const { self, nodes, peers, listen } = membersOf(flags);
      const data = required(flags.data, `--data data/${self}`);
      const options = asFlags(() =>
        buildNodeOptions(protocol, {
          ...{ self, peers, listen, data },
          cluster: flags.cluster ?? CLUSTER,
          initialise: flags.initialise ?? flags.join ?? flags.replace ?? false,
          replace: flags.replace ?? false,
          join: flags.join ?? false,
          config: {
            ...(flags.redis !== undefined && KEPT),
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
    },
  );
};

export const serviceOf = (protocol: AnyProtocol): Service => ({
  name: protocol.name,
  commands: protocol.schema.commands,
  connect: (options) => connect(protocol, options) as unknown as ReturnType<Service["connect"]>,
});

const STATUS = `The answer is a line of JSON.

Exit status:
  0  there is an answer
  1  the command is refused
  3  not known: it may have happened, or happen yet
  2  an error: the call is wrong`;

/** What a request says, as its options: `--key --value`. */
const fieldsOf = (fields: FieldTypes): string =>
  Object.keys(withoutClock(fields)).map(flagName).join(" ");

export const installAsk = (asking: Command, name: string, service: Service, done: Done): void => {
  const all = addOptions(
    asking.command(name).description(`ask a node of ${service.name}`),
    machine,
  );
  for (const [type, fields] of Object.entries(service.commands)) {
    const command = all
      .command(type)
      .description(fieldsOf(fields))
      .addHelpText("after", `\n${STATUS}`);
    addOptions(addFields(command, withoutClock(fields)), {
      ...askOptions,
      at: anyNode,
      ...machine,
    }).action(async () => {
      const flags = command.opts<AskFlags & Texts>();
      const given = asFlags(() => parseFlags(fields, flags));
      done(await ask(service, type, given, flags));
    });
  }
};

const ask = async (
  service: Service,
  type: string,
  fields: object,
  flags: AskFlags,
): Promise<number> => {
  const at = required(flags.at, "--at 127.0.0.1:7001");
  securityIn(flags);
  const client = service.connect({
    ...tlsIn(flags),
    at: at.split(",").map((one) => addressIn("--at", one.trim())),
    cluster: flags.cluster ?? CLUSTER,
    timeoutMs: (flags.timeout ?? 10) * 1000,
  });
  try {
    const answer = (await client[type](fields)) as Tagged & { readonly why?: string };
    const status =
      answer.type === "refused" ? NOT_DONE : answer.type === "unknown" ? NOT_KNOWN : DONE;
    return say(status, JSON.stringify(answer), answer, flags);
  } catch (error) {
    if (!(error instanceof RequestFailed)) throw error;
    return say(
      NOT_KNOWN,
      error.message,
      { type: "no-answer", why: error.message, sent: error.outcome === "unknown" },
      flags,
    );
  } finally {
    await client.close();
  }
};
