// Nodes that record messages and echo requests, for testing the transport without a core.
import { isMatching, P } from "ts-pattern";
import { onTestFinished } from "vitest";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { type Client, type ClientOptions, connect } from "../../../../impl/runtime/tcp/client.ts";
import {
  openTransport,
  type Transport,
  type TransportOptions,
} from "../../../../impl/runtime/tcp/transport.ts";
import type { TransportEvent } from "../../../../impl/runtime/tcp/transport-event.ts";

export interface EchoProtocol {
  readonly config: Record<string, never>;
  readonly state: Record<string, never>;
  readonly message: { readonly type: "Heard"; readonly text: string };
  readonly record: { readonly type: "Nothing" };
  readonly command: { readonly type: "Say"; readonly text: string };
  readonly result: { readonly type: "Said"; readonly text: string };
  readonly timer: never;
}

export interface EchoNode {
  readonly transport: Transport<EchoProtocol>;
  readonly messages: { from: string; text: string }[];
  readonly requests: { session: string; seq: number; text: string }[];
  readonly events: TransportEvent[];
  /** While this is true, the node does not reply to clients. */
  mute: boolean;
}

export const loopback = (port = 0): Address => ({ host: "127.0.0.1", port });

/** Nothing listens here, because binding the discard port needs privileges. */
export const closedAddress = loopback(9);

/** Short heartbeats and timeouts, so that tests can wait for them. */
export const fastLimits = {
  beatMs: 25,
  helloBeats: 40,
  silentBeats: 20,
  backoffMs: [5, 50],
  lingerMs: 100,
} as const;

export const echoIdentity = { cluster: "aviary", protocol: "parrot", version: 1 } as const;

const isMessage = isMatching({ type: "Heard", text: P.string } as const);
const isCommand = isMatching({ type: "Say", text: P.string } as const);
const isResult = isMatching({ type: "Said", text: P.string } as const);

export const startEchoNode = async (
  self: string,
  options: Partial<TransportOptions<EchoProtocol>> = {},
): Promise<EchoNode> => {
  const node = { messages: [], requests: [], events: [], mute: false } as unknown as {
    -readonly [K in keyof EchoNode]: EchoNode[K];
  };
  node.transport = await openTransport<EchoProtocol>({
    ...echoIdentity,
    self,
    incarnation: `disk of ${self}`,
    listen: loopback(),
    peers: { ann: closedAddress, bob: closedAddress },
    isMessage,
    isCommand,
    message: (from, { text }) => void node.messages.push({ from, text }),
    request: (session, seq, { text }) => {
      node.requests.push({ session, seq, text });
      if (!node.mute) node.transport.reply(session, seq, { type: "Said", text });
    },
    event: (event) => void node.events.push(event),
    ...options,
    limits: { ...fastLimits, ...options.limits },
  });
  onTestFinished(() => node.transport.close());
  return node;
};

/** Starts two nodes that know each other's address. */
export const startEchoPair = async (
  options: Partial<TransportOptions<EchoProtocol>> = {},
): Promise<{ ann: EchoNode; bob: EchoNode }> => {
  const [ann, bob] = [await startEchoNode("ann", options), await startEchoNode("bob", options)];
  ann.transport.moved("bob", bob.transport.address);
  bob.transport.moved("ann", ann.transport.address);
  return { ann, bob };
};

export const connectClient = (
  addresses: readonly Address[],
  options: Partial<ClientOptions<EchoProtocol>> = {},
): Client<EchoProtocol> => {
  const connected = connect<EchoProtocol>({
    ...echoIdentity,
    addresses,
    isResult,
    timeoutMs: 20_000,
    ...options,
    limits: { ...fastLimits, ...options.limits },
  });
  onTestFinished(() => connected.close());
  return connected;
};

export const echoCommand = (text: string) => ({ type: "Say", text }) as const;
export const textMessage = (text: string) => ({ type: "Heard", text }) as const;
