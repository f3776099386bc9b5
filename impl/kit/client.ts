// A client of a protocol that is declared with the kit.
import { z } from "zod";
import { type Address, type AddressLike, toAddresses } from "../runtime/tcp/address.ts";
import { connect as connectTo } from "../runtime/tcp/client.ts";
import { DEFAULT_LIMITS } from "../runtime/tcp/limits.ts";
import { loadTlsCredentials, type TlsOptions } from "../runtime/tcp/tls.ts";
import type { Refused, RuntimeTypes } from "./create-core.ts";
import type { Protocol } from "./protocol.ts";
import {
  compiledUnionOf,
  type FieldTypes,
  type Schema,
  type Tagged,
  type Union,
} from "./schema.ts";

// What asks a protocol's nodes: a method for each of its commands, typed by the declaration.

/** Fields as a caller gives them: those with a default may be left out. */
export type Given<F extends FieldTypes> = {
  readonly [K in keyof F as undefined extends z.input<F[K]> ? never : K]: z.input<F[K]>;
} & {
  readonly [K in keyof F as undefined extends z.input<F[K]> ? K : never]?:
    | z.input<F[K]>
    | undefined;
};

type ClientSchema = Pick<Schema, "commands" | "results">;
type CallResult<W extends ClientSchema> = Promise<Union<W["results"]> | Refused>;

/** `put({ key, value })`. Rejects with `RequestFailed` when there is no answer; its `outcome` says whether it may have happened. */
export type Calls<W extends ClientSchema> = CommandMethods<W> &
  (W extends { readonly beside: infer B extends ClientSchema } ? CommandMethods<B> : unknown);

type CommandMethods<W extends ClientSchema> = {
  readonly [T in keyof W["commands"]]: Record<never, never> extends Given<W["commands"][T]>
    ? (command?: Given<W["commands"][T]>) => CallResult<W>
    : (command: Given<W["commands"][T]>) => CallResult<W>;
};

/** A spread with a new field after it would make a hidden class for each command. */
const withType = (type: string, fields: object): { readonly type: string } =>
  Object.assign({ type }, fields, { type });

export const createCalls = <W extends ClientSchema>(
  { schema }: { readonly schema: W },
  request: (command: { readonly type: string }) => Promise<unknown>,
): Calls<W> => {
  const calls = Object.keys(schema.commands).map((type) => [
    type,
    (fields: object = {}) => request(withType(type, fields)),
  ]);
  return Object.fromEntries(calls) as Calls<W>;
};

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
