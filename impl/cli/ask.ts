import type { Core, Protocol } from "../runtime/core.ts";
import type { Address } from "../runtime/tcp/address.ts";
import { connect } from "../runtime/tcp/client.ts";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import { assertUtf8Arguments } from "./given-text.ts";
import { DEFAULT_CLUSTER, parseAddressFlag } from "./members.ts";
import type { AskFlags } from "./node-options.ts";
import { requireFlag } from "./required.ts";
import { loadTlsFiles } from "./security-in.ts";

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
