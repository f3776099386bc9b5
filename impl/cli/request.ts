// Shared by the client commands: sends one request, prints the result and defines exit statuses.
import type { Core, Protocol } from "../runtime/core.ts";
import type { Address } from "../runtime/tcp/address.ts";
import { connect } from "../runtime/tcp/client.ts";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import type { AskFlags } from "./node-options.ts";
import { print, printToStderr } from "./output.ts";
import {
  assertUtf8Arguments,
  DEFAULT_CLUSTER,
  loadTlsFiles,
  parseAddressFlag,
  requireFlag,
} from "./parse-flags.ts";
import { suggestClient } from "./suggest-client.ts";

/** A command to send, and what the client needs to know about its protocol. */
export interface NodeRequest<P extends Protocol> {
  readonly core: Pick<Core<P>, "name" | "version">;
  readonly command: P["command"];
  isResult(value: unknown): value is P["result"];
  /** Whether the command may be retried only at the node that first received it. */
  isBound?(command: P["command"]): boolean;
}

/** No node answered. `sent` is true if the request may have reached one. */
export interface NoAnswer {
  readonly type: "no-answer";
  readonly why: string;
  readonly sent: boolean;
}

/** Sends the command to one of the nodes in `--at`, and closes the connection. */
export const sendRequest = async <P extends Protocol>(
  { core, command, isResult, isBound = () => false }: NodeRequest<P>,
  flags: AskFlags,
): Promise<P["result"] | NoAnswer> => {
  const { at, cluster, timeout = 10 } = flags;
  assertUtf8Arguments();
  const client = connect<P>({
    addresses: parseAddressList(requireFlag(at, "--at 127.0.0.1:7001")),
    cluster: cluster ?? DEFAULT_CLUSTER,
    protocol: core.name,
    version: core.version,
    isResult,
    isBound,
    timeoutMs: timeout * 1000,
    security: loadTlsFiles(flags),
  });
  try {
    return await client.request(command);
  } catch (error) {
    if (error instanceof RequestFailed)
      return { type: "no-answer", why: error.message, sent: error.outcome === "unknown" };
    throw error;
  } finally {
    await client.close();
  }
};

const parseAddressList = (text: string): Address[] =>
  text.split(",").map((address) => parseAddressFlag("--at", address.trim()));

/** The exit statuses of the client commands, as their `--help` documents them. */
export const EXIT_DONE = 0;
export const EXIT_NOT_DONE = 1;
export const EXIT_UNKNOWN = 3;

/**
 * Prints the result of a command, and returns `status`. A success goes to stdout, where scripts can
 * read it, and a failure goes to stderr. With `--json`, both go to stdout.
 */
export const printResult = (
  status: number,
  text: string,
  answer: object,
  { json }: AskFlags,
  printSuccess: (text: string) => void = print,
): number => {
  if (json) print(`${JSON.stringify(answer)}\n`);
  else if (status === EXIT_DONE) printSuccess(`${text}\n`);
  else printToStderr(`${suggestClient(text)}quorate: ${text}\n`);
  return status;
};

/** Prints why a call of the kit's client has failed, and returns the exit status. */
export const printFailure = (
  { message, outcome, refusal }: RequestFailed,
  flags: AskFlags,
  formatRefusal: (answer: { readonly type: "refused"; readonly why: string }) => string,
  key?: string,
): number => {
  if (refusal === undefined) {
    const answer: NoAnswer = { type: "no-answer", why: message, sent: outcome === "unknown" };
    return printResult(EXIT_UNKNOWN, message, answer, flags);
  }
  const answer = { type: "refused", why: refusal } as const;
  return printResult(EXIT_NOT_DONE, formatRefusal(answer), { key, ...answer }, flags);
};
