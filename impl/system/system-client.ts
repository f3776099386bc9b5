// The methods with which a program sends requests to a node of a system.
//
// A request is sent once. If the connection breaks or the node restarts before the answer, the
// caller learns that the outcome is unknown. A second try is a new request, as it is in the check.
import type { Named, SystemDefinition } from "../../specs/language/system/definition.ts";
import { type ClientOptions, exposeCalls, openRequests } from "../kit/client.ts";
import type { Protocol } from "../kit/protocol.ts";
import { throwIfRefused } from "../kit/refusals.ts";
import type { Union } from "../kit/schema.ts";
import { describeProtocol, type SystemSchema, toJsonText } from "./wire.ts";

type Command = Union<SystemSchema["commands"]>;
type Method = (args?: object) => Promise<object>;

const DEFAULT_TIMEOUT_MS = 10_000;
/** The node holds a reply back for this part of the timeout, so that its `unknown` arrives first. */
const WAIT_RATIO = 0.8;
const MAX_WAIT_MS = 3_600_000;

export const createRequestMethods = (
  { kinds }: SystemDefinition,
  send: (command: Command) => Promise<unknown>,
  timeoutMs: number = DEFAULT_TIMEOUT_MS,
): Named<Method> => {
  const waitMs = Math.min(Math.ceil(WAIT_RATIO * timeoutMs), MAX_WAIT_MS);
  const request = async (name: string, args: object = {}): Promise<object> => {
    let json: string;
    try {
      json = toJsonText(args);
    } catch (error) {
      return { type: "refused", why: (error as Error).message };
    }
    const answer = await send({ type: "request", name, json, waitMs });
    const result = throwIfRefused({}, answer) as Union<SystemSchema["results"]>;
    return result.type === "answer" ? JSON.parse(result.json) : result;
  };
  const names = kinds.flatMap(({ requests }) => Object.keys(requests));
  return Object.fromEntries(names.map((name) => [name, (args?: object) => request(name, args)]));
};

export const connectToSystem = (system: SystemDefinition, options: ClientOptions): object => {
  const protocol = { ...describeProtocol(system), repeatable: false };
  const { request, close } = openRequests(protocol as Protocol<SystemSchema, unknown>, options);
  const methods = createRequestMethods(system, request, options.timeoutMs);
  return exposeCalls(system.name, methods as never, { close });
};
