// A client of a protocol that is declared with the kit.
import { z } from "zod";
import { type Address, type AddressLike, toAddresses } from "../runtime/tcp/address.ts";
import { connect as connectTo } from "../runtime/tcp/client.ts";
import { DEFAULT_LIMITS } from "../runtime/tcp/limits.ts";
import { loadTlsCredentials, type TlsOptions } from "../runtime/tcp/security.ts";
import { type Calls, createCalls } from "./calls.ts";
import type { RuntimeTypes } from "./core-of.ts";
import type { Protocol } from "./protocol.ts";
import { compiledUnionOf, type Schema, type Tagged } from "./schema.ts";

/** `client.put({ key, value })`, and `close`. */
export type Client<W extends Schema> = Calls<W> & { readonly close: () => Promise<void> };

export interface ClientOptions {
  /** Nodes of the cluster: `"127.0.0.1:7601,127.0.0.1:7602"`, or a list. One is asked at a time; when it is gone, the next one. */
  readonly at: string | readonly AddressLike[];
  readonly cluster?: string;
  /** How long a request waits for its answer: 10,000. */
  readonly timeoutMs?: number;
  /** Files of a certificate, its key and the authority that all share, for nodes that run with them. */
  readonly tls?: TlsOptions;
}

export const connect = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  options: ClientOptions,
): Client<W> => {
  const { at, cluster = "quorate", timeoutMs, tls } = options;
  const addresses: readonly Address[] = toAddresses(at);
  const { checks, repeats } = protocol;
  const results = compiledUnionOf(protocol.schema.results);
  const client = connectTo<RuntimeTypes<W, S>>({
    ...{ addresses, cluster, protocol: protocol.name, version: protocol.version },
    ...(timeoutMs !== undefined && { timeoutMs }),
    // Only the node knows its limit.
    ...(protocol.longestCommand && { limits: { requestBytes: DEFAULT_LIMITS.frameBytes } }),
    security: tls && loadTlsCredentials(tls),
    isResult: (value): value is never =>
      checks?.isResult(value) ??
      ((value as Tagged | null)?.type === "refused" || z.validate(results, value)),
    isBound: (command) => repeats?.isBound(command as never) ?? false,
  });
  // A node that restarts has forgotten what it was asked, and would do it again, unless the protocol remembers.
  const isOnce = (command: Tagged): boolean =>
    repeats?.isOnce(command as never) ?? !protocol.repeatable;
  const calls = createCalls(protocol, (command) =>
    client.request(command as never, { once: isOnce(command) }),
  );
  return { ...calls, close: client.close };
};
