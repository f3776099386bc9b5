// Connects one running node to the functions that stand in for its outside services.
import type { Named, NodeKind, Untyped } from "../../specs/language/system/definition.ts";
import { OutsideCalls } from "./outside-calls.ts";
import { toJsonText } from "./wire.ts";

/** A message as JSON text, with the names of its ends. */
export interface Letter {
  readonly from: string;
  readonly to: string;
  readonly json: string;
}

export interface GatewayHost {
  /** Gives the node an answer of a service. It may be meant for one of the node's peers. */
  takeAnswer(answer: Letter): void;
  warn(text: string): void;
}

export class OutsideGateway {
  /** The calls of each service, by the name of its kind of node. */
  readonly #calls = new Map<string, OutsideCalls>();
  readonly #kinds: ReadonlyMap<string, NodeKind>;

  constructor(services: Named, kinds: ReadonlyMap<string, NodeKind>, host: GatewayHost) {
    this.#kinds = kinds;
    for (const [name, service] of Object.entries(services)) {
      const call = (text: string, signal: AbortSignal): unknown => {
        const message = JSON.parse(text);
        const from: string = message.to;
        const send = (to: unknown, answer: unknown) => host.takeAnswer(toLetter(from, to, answer));
        return service(message, send, { signal });
      };
      // The log names only the type, because the fields may hold a customer's data.
      const onFailure = (text: string, why: string): void =>
        host.warn(`a message ${JSON.parse(text).type} to outside.${name} is lost: ${why}`);
      this.#calls.set(name, new OutsideCalls({ call, onFailure }));
    }
  }

  /** Calls the service. The records that the message depends on must be on disk. */
  send({ from, to, json }: Letter): void {
    const calls = this.#calls.get(this.#kinds.get(to)?.name ?? "");
    calls?.add(JSON.stringify({ ...JSON.parse(json), from, to }));
  }

  /** Returns numbers for the node's status and metrics, such as `provider.failed`. */
  listCounts(): Named<number> {
    return Object.fromEntries(
      [...this.#calls].flatMap(([name, { counts }]) =>
        Object.entries(counts).map(([what, count]) => [`${name}.${what}`, count]),
      ),
    );
  }

  close(): void {
    for (const calls of this.#calls.values()) calls.close();
  }
}

const toLetter = (from: string, to: unknown, answer: Untyped): Letter => {
  if (typeof to !== "string" || typeof answer?.type !== "string")
    throw new TypeError('send takes a node and a message: send(message.from, { type: "Done" }).');
  return { from, to, json: toJsonText(answer) };
};
