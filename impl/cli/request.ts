import type { Core, Protocol } from "../runtime/core.ts";
import type { Address } from "../runtime/tcp/address.ts";
import { connect } from "../runtime/tcp/client.ts";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import type { AskFlags } from "./node-options.ts";
import {
  assertUtf8Arguments,
  DEFAULT_CLUSTER,
  loadTlsFiles,
  parseAddressFlag,
  requireFlag,
} from "./parse-flags.ts";

/** What a client asks for, and how it knows the answer. */
export interface NodeRequest<P extends Protocol> {
  readonly core: Pick<Core<P>, "name" | "version">;
  readonly command: P["command"];
  isResult(value: unknown): value is P["result"];
  /** Whether it must be asked again of the same node alone. */
  isBound?(command: P["command"]): boolean;
}

/** `sent` is whether it may have reached a node. */
export interface NoAnswer {
  readonly type: "no-answer";
  readonly why: string;
  readonly sent: boolean;
}

/** Asks one of the nodes at `--at`, and lets go of it. */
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
  text.split(",").map((one) => parseAddressFlag("--at", one.trim()));

/** What the clients' commands end with: as `--help` of each says. */
export const EXIT_DONE = 0;
export const EXIT_NOT_DONE = 1;
export const EXIT_UNKNOWN = 3;

/**
 * Says what came of a command, and gives its status back. What was asked for goes to stdout, so that a script can take it from
 * there, and why there is nothing goes to stderr; as JSON, all goes to stdout.
 */
export const printResult = (
  status: number,
  text: string,
  answer: object,
  { json }: AskFlags,
): number => {
  if (json) process.stdout.write(`${JSON.stringify(answer)}\n`);
  else if (status === EXIT_DONE) process.stdout.write(`${text}\n`);
  else process.stderr.write(`quorate: ${text}\n`);
  return status;
};
