// What the commands of `quorate kv` do.
import { multiPaxos } from "../consensus/multi-paxos/multi-paxos.ts";
import { primaryBackup } from "../consensus/primary-backup/primary-backup.ts";
import { raft } from "../consensus/raft/raft.ts";
import { zab } from "../consensus/zab/zab.ts";
import { type ClientOptions, connect } from "../kit/client.ts";
import type { Address } from "../runtime/tcp/address.ts";
import { requestStatus } from "../runtime/tcp/ask-status.ts";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import type { TlsCredentials } from "../runtime/tcp/security.ts";
import { keyValue } from "../services/key-value/key-value.ts";
import { bytesOf, isText } from "../services/key-value/texts.ts";
import { requireText } from "./given-text.ts";
import {
  type KvCasFlags,
  type KvFlags,
  type KvListFlags,
  type KvPutFlags,
  PROTOCOLS,
} from "./kv-options.ts";
import { addressIn, CLUSTER } from "./members.ts";
import { required } from "./required.ts";
import { DONE, NOT_DONE, NOT_KNOWN, say } from "./say.ts";
import { securityIn, tlsIn } from "./security-in.ts";

const logs = { raft, "multi-paxos": multiPaxos, zab, "primary-backup": primaryBackup };

/** To a client they differ only in their names. */
const connected = (name: keyof typeof logs, options: ClientOptions) =>
  connect((logs[name] as typeof multiPaxos)(keyValue), options);

/** What the first node to answer runs. If none does, the client keeps trying, and reports why. */
const protocolAt = async (
  addresses: readonly Address[],
  timeoutMs: number,
  security?: TlsCredentials,
): Promise<keyof typeof logs> => {
  const status = await Promise.any(
    addresses.map((address) => requestStatus(address, timeoutMs, security)),
  ).catch(() => undefined);
  return PROTOCOLS.find((name) => status?.protocol === `${name}-${keyValue.name}`) ?? "raft";
};

type Kv = ReturnType<typeof connected>;
type Answer = Awaited<ReturnType<Kv["get"]>>;
/** Without a text there is nothing to print, not even an empty line. */
type Said = readonly [status: number, text?: string];

/** Asks any of the nodes, which passes it on to the leader. */
const asked = async <A extends Answer>(
  { at, cluster = CLUSTER, timeout = 10, protocol, ...flags }: KvFlags,
  key: string | undefined,
  ask: (store: Kv) => Promise<A>,
  told: (answer: A) => Said,
): Promise<number> => {
  requireText();
  const nodes = required(at, "--at 127.0.0.1:7601")
    .split(",")
    .map((one) => addressIn("--at", one.trim()));
  const security = securityIn(flags);
  const store = connected(
    protocol ?? (await protocolAt(nodes, Math.min(timeout * 1000, 2_000), security)),
    {
      ...tlsIn(flags),
      at: nodes,
      cluster,
      timeoutMs: timeout * 1000,
    },
  );
  try {
    const answer = await ask(store);
    const [status, text]: Said =
      answer.type === "refused" ? [NOT_DONE, `refused: ${answer.why}`] : told(answer);
    if (text === undefined && !flags.json) return status;
    return say(status, text ?? "", { ...(key !== undefined && { key }), ...plain(answer) }, flags);
  } catch (error) {
    if (!(error instanceof RequestFailed)) throw error;
    return say(
      NOT_KNOWN,
      error.message,
      { type: "no-answer", why: error.message, sent: error.outcome === "unknown" },
      flags,
    );
  } finally {
    await store.close();
  }
};

/** JSON has no bytes, so that a value that is no text is written as base64. */
const plain = (answer: Answer): object => {
  if (!("value" in answer) || answer.value === null || isText(answer.value)) return answer;
  return { ...answer, value: bytesOf(answer.value).toString("base64"), encoding: "base64" };
};

export const kvGet = ([key]: readonly string[], flags: KvFlags): Promise<number> =>
  asked(
    flags,
    key,
    (store) => store.get({ key }),
    (answer) => {
      const value = "value" in answer ? answer.value : null;
      if (value === null) return [NOT_DONE, `there is no key ${JSON.stringify(key)}`];
      return isText(value) || flags.json
        ? [DONE, value]
        : [NOT_DONE, "the value is not text; --json prints it as base64"];
    },
  );

const written = (answer: Answer): Said => [
  DONE,
  `written, as version ${"version" in answer ? answer.version : 0}`,
];
const millisecondsOf = ({ ttl }: KvPutFlags): number | undefined =>
  ttl === undefined ? undefined : Math.ceil(ttl * 1000);

export const kvPut = ([key, value]: readonly string[], flags: KvPutFlags): Promise<number> =>
  asked(flags, key, (store) => store.put({ key, value, ttl: millisecondsOf(flags) }), written);

export const kvDelete = ([key]: readonly string[], flags: KvFlags): Promise<number> =>
  asked(
    flags,
    key,
    (store) => store.delete({ key }),
    () => [DONE, "deleted"],
  );

export const kvCas = ([key]: readonly string[], flags: KvCasFlags): Promise<number> => {
  const { expected = null, value = null } = flags;
  return asked(
    flags,
    key,
    (store) => store.cas({ key, expected, value, ttl: millisecondsOf(flags) }),
    (answer) => {
      if (answer.type !== "different") return value === null ? [DONE, "deleted"] : written(answer);
      const found =
        answer.value === null
          ? "there is no such key"
          : `the value is ${JSON.stringify(answer.value)}`;
      return [NOT_DONE, `not changed: ${found}`];
    },
  );
};

/** Keys that a node gives at a time. */
const PAGE = 1_000;

export const kvList = ([prefix = ""]: readonly string[], flags: KvListFlags): Promise<number> => {
  const { after = "", most = Number.POSITIVE_INFINITY } = flags;
  const all = async (store: Kv): Promise<Answer> => {
    const keys: string[] = [];
    for (;;) {
      const page = Math.min(PAGE, most - keys.length);
      const answer = await store.list({ prefix, after: keys.at(-1) ?? after, most: page });
      if (answer.type !== "keys") return answer;
      keys.push(...answer.keys);
      if (answer.keys.length < page || keys.length === most) return { type: "keys", keys };
    }
  };
  return asked(flags, undefined, all, (answer) =>
    "keys" in answer && answer.keys.length > 0 ? [DONE, answer.keys.join("\n")] : [DONE],
  );
};
