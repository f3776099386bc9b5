// Runs the commands of `quorate kv`, which `kv-commands.ts` declares.

import { once } from "node:events";
import { escapeControlCharacters } from "../../specs/language/text/escape-text.ts";
import { multiPaxos } from "../consensus/multi-paxos/multi-paxos.ts";
import { primaryBackup } from "../consensus/primary-backup/primary-backup.ts";
import { raft } from "../consensus/raft/raft.ts";
import { zab } from "../consensus/zab/zab.ts";
import { type ClientOptions, connect } from "../kit/client.ts";
import type { Address } from "../runtime/tcp/address.ts";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import { requestStatus } from "../runtime/tcp/request-status.ts";
import type { TlsCredentials } from "../runtime/tcp/tls.ts";
import { isText, textToBytes } from "../storage/key-value/binary-text.ts";
import type { Change } from "../storage/key-value/change-history.ts";
import { keyValue } from "../storage/key-value/key-value.ts";
import { WatchCompacted } from "../storage/key-value/watch.ts";
import {
  type KvCasFlags,
  type KvFlags,
  type KvListFlags,
  type KvPutFlags,
  type KvWatchFlags,
  PROTOCOLS,
} from "./kv-options.ts";
import { print, printToStderr } from "./output.ts";
import {
  assertUtf8Arguments,
  DEFAULT_CLUSTER,
  loadTlsFiles,
  parseAddressFlag,
  parseTlsFlags,
  requireFlag,
} from "./parse-flags.ts";
import { EXIT_DONE, EXIT_NOT_DONE, printFailure, printResult } from "./request.ts";
import { printStoredValue } from "./stored-value.ts";

const logProtocols = { raft, "multi-paxos": multiPaxos, zab, "primary-backup": primaryBackup };

/** For a client, the protocols differ only in their names, so one type serves for all. */
const connectKv = (name: keyof typeof logProtocols, options: ClientOptions) =>
  connect((logProtocols[name] as typeof multiPaxos)(keyValue), options);

/**
 * Returns the protocol of the first node that answers. If none does, it assumes Raft, and the
 * client then retries and reports the failure.
 */
const detectProtocol = async (
  addresses: readonly Address[],
  timeoutMs: number,
  security?: TlsCredentials,
): Promise<keyof typeof logProtocols> => {
  const status = await Promise.any(
    addresses.map((address) => requestStatus(address, timeoutMs, security)),
  ).catch(() => undefined);
  return PROTOCOLS.find((name) => status?.protocol === `${name}-${keyValue.name}`) ?? "raft";
};

type KvClient = ReturnType<typeof connectKv>;
type Answer = Awaited<ReturnType<KvClient["cas" | "list"]>>;
/** An exit status and the text to print. Without a text, not even an empty line is printed. */
type Output = readonly [status: number, text?: string, printSuccess?: (text: string) => void];

/** Sends a request to any node, which forwards it to the leader, and prints the result. */
const runKvCommand = async <A extends Answer>(
  { at, cluster = DEFAULT_CLUSTER, timeout = 10, protocol, ...flags }: KvFlags,
  key: string | undefined,
  send: (store: KvClient) => Promise<A>,
  /** Null if `send` prints its own output. */
  formatAnswer: ((answer: A) => Output) | null,
): Promise<number> => {
  assertUtf8Arguments();
  const nodes = requireFlag(at, "--at 127.0.0.1:7601")
    .split(",")
    .map((address) => parseAddressFlag("--at", address.trim()));
  const security = loadTlsFiles(flags);
  const store = connectKv(
    protocol ?? (await detectProtocol(nodes, Math.min(timeout * 1000, 2_000), security)),
    {
      ...parseTlsFlags(flags),
      at: nodes,
      cluster,
      timeoutMs: timeout * 1000,
    },
  );
  try {
    const answer = await send(store);
    const output = formatAnswer?.(answer);
    if (output === undefined) return EXIT_DONE;
    const [status, text, printSuccess] = output;
    if (text === undefined && !flags.json) return status;
    return printResult(
      status,
      text ?? "",
      { ...(key !== undefined && { key }), ...toJsonAnswer(answer) },
      flags,
      printSuccess,
    );
  } catch (error) {
    if (!(error instanceof RequestFailed)) throw error;
    return printFailure(error, flags, ({ why }) => `refused: ${why}`, key);
  } finally {
    await store.close();
  }
};

/** JSON cannot hold bytes, so a binary value is encoded as base64. */
const toJsonAnswer = (answer: Answer): object => {
  if (!("value" in answer) || answer.value === null || isText(answer.value)) return answer;
  return { ...answer, value: textToBytes(answer.value).toString("base64"), encoding: "base64" };
};

export const kvGet = ([key]: readonly string[], flags: KvFlags): Promise<number> =>
  runKvCommand(
    flags,
    key,
    (store) => store.get({ key }),
    (answer) => {
      const value = "value" in answer ? answer.value : null;
      if (value === null) return [EXIT_NOT_DONE, `there is no key ${JSON.stringify(key)}`];
      return isText(value) || flags.json
        ? [EXIT_DONE, value, printStoredValue]
        : [EXIT_NOT_DONE, "the value is binary; pass --json to print it as base64"];
    },
  );

const reportWritten = (answer: Answer): Output => [
  EXIT_DONE,
  `written, as version ${"version" in answer ? answer.version : 0}`,
];
const getTtlMs = ({ ttl }: KvPutFlags): number | undefined =>
  ttl === undefined ? undefined : Math.ceil(ttl * 1000);

export const kvPut = ([key, value]: readonly string[], flags: KvPutFlags): Promise<number> =>
  runKvCommand(
    flags,
    key,
    (store) => store.put({ key, value, ttl: getTtlMs(flags) }),
    reportWritten,
  );

export const kvDelete = ([key]: readonly string[], flags: KvFlags): Promise<number> =>
  runKvCommand(
    flags,
    key,
    (store) => store.delete({ key }),
    () => [EXIT_DONE, "deleted"],
  );

export const kvCas = ([key]: readonly string[], flags: KvCasFlags): Promise<number> => {
  const { expected = null, value = null } = flags;
  return runKvCommand(
    flags,
    key,
    (store) => store.cas({ key, expected, value, ttl: getTtlMs(flags) }),
    (answer) => {
      if (answer.type !== "different")
        return value === null ? [EXIT_DONE, "deleted"] : reportWritten(answer);
      const found =
        answer.value === null
          ? "there is no such key"
          : `the value is ${JSON.stringify(answer.value)}`;
      return [EXIT_NOT_DONE, `not changed: ${found}`];
    },
  );
};

export const kvList = ([prefix = ""]: readonly string[], flags: KvListFlags): Promise<number> =>
  runKvCommand(
    flags,
    undefined,
    (store) => store.list({ prefix, after: flags.after, most: flags.most }),
    (answer) => {
      if (answer.type !== "keys" || answer.keys.length === 0) return [EXIT_DONE];
      if (answer.more && !flags.json)
        printToStderr("quorate: there are more keys; pass the last one as --after\n");
      return [EXIT_DONE, answer.keys.map(escapeControlCharacters).join("\n")];
    },
  );

/** A node holds each poll of a watch for a while, which must not count toward `--timeout`. */
const POLL_SECONDS = 1;

export const kvWatch = ([prefix = ""]: readonly string[], flags: KvWatchFlags): Promise<number> => {
  const { from, most = Number.POSITIVE_INFINITY, timeout = 10, json = false } = flags;
  const printChanges = async (store: KvClient): Promise<Answer> => {
    let count = 0;
    try {
      for await (const change of store.watch({ prefix, from })) {
        const line = json ? JSON.stringify(toJsonChange(change)) : formatChange(change);
        if (!print(`${line}\n`)) await once(process.stdout, "drain");
        if (++count === most) break;
      }
    } catch (error) {
      if (!(error instanceof WatchCompacted)) throw error;
      throw new RequestFailed(0, "refused", error.message);
    }
    return { type: "keys", keys: [] };
  };
  return runKvCommand({ ...flags, timeout: timeout + POLL_SECONDS }, undefined, printChanges, null);
};

/** Bytes that are not text are encoded as base64. */
const toJsonChange = (change: Change): object => {
  const encode = (text: string) => textToBytes(text).toString("base64");
  return {
    ...change,
    ...("key" in change &&
      !isText(change.key) && { key: encode(change.key), keyEncoding: "base64" }),
    ...("value" in change &&
      !isText(change.value) && { value: encode(change.value), encoding: "base64" }),
  };
};

const formatChange = (change: Change): string => {
  const texts = ["key" in change ? [change.key] : [], "value" in change ? [change.value] : []];
  const quote = (text: string) =>
    isText(text) ? JSON.stringify(text) : `base64:${textToBytes(text).toString("base64")}`;
  return escapeControlCharacters(
    [change.version, change.type, ...texts.flat().map(quote)].join(" "),
  );
};
