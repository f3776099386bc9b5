// Reads the parts of a value that JavaScript hides: a function's scopes, private fields, and the
// targets of proxies and bound functions. The session talks to this thread's own V8 and opens no
// port.
import { type Debugger, type Runtime, Session } from "node:inspector";
import { runInThisContext } from "node:vm";

const SLOT = Symbol.for("quorate.inspected");
const OBJECT_GROUP = "quorate";
/** These slots do not affect behavior, or can be read without the inspector. */
const IGNORED = new Set(["[[FunctionLocation]]", "[[Prototype]]"]);

/** One link of a function's scope chain. The last link is the global object. */
export interface Scope {
  readonly object: Readonly<Record<string, unknown>>;
}

export type Script = Pick<Debugger.ScriptParsedEventDataType, "url" | "sourceMapURL">;

interface Properties {
  readonly internalProperties?: readonly Property[];
  readonly privateProperties?: readonly Property[];
}

interface Property {
  readonly name: string;
  readonly value?: Runtime.RemoteObject;
}

export class Inspector {
  readonly #session = new Session();
  /** Carries values between this module and the inspector, which only deals in handles. */
  readonly #box: { value?: unknown } = {};
  readonly #boxId: string;

  constructor() {
    this.#session.connect();
    // A test runner may give this module a global object other than the one that the inspector
    // evaluates in.
    const global: Record<symbol, unknown> = runInThisContext("globalThis");
    global[SLOT] = this.#box;
    const expression = `globalThis[Symbol.for(${JSON.stringify(SLOT.description)})]`;
    this.#boxId = this.#handle("Runtime.evaluate", { expression });
    delete global[SLOT];
  }

  /** Internal slots such as `[[Scopes]]` and private fields such as `#count`, with their values. */
  readHidden(value: object): [name: string, value: unknown][] {
    const { internalProperties = [], privateProperties = [] } = this.#getProperties(value);
    const hidden = [...internalProperties, ...privateProperties].filter(
      ({ name }) => !IGNORED.has(name),
    );
    if (hidden.length === 0) return [];
    this.#post("Runtime.callFunctionOn", {
      objectId: this.#boxId,
      functionDeclaration: "function (...values) { this.value = values; }",
      arguments: hidden.map(({ value }) => toArgument(value)),
    });
    const values = this.#box.value as unknown[];
    return hidden.map(({ name }, i) => [name, values[i]]);
  }

  /** Where a function starts in its script. */
  locate(fn: object): Debugger.Location | undefined {
    const { internalProperties = [] } = this.#getProperties(fn);
    return internalProperties.find(({ name }) => name === "[[FunctionLocation]]")?.value?.value;
  }

  /** The loaded scripts, by their ids. */
  listScripts(): Map<string, Script> {
    const scripts = new Map<string, Script>();
    this.#session.on("Debugger.scriptParsed", ({ params }) => scripts.set(params.scriptId, params));
    this.#post("Debugger.enable", {});
    this.#post("Debugger.disable", {});
    this.#session.removeAllListeners("Debugger.scriptParsed");
    return scripts;
  }

  close(): void {
    this.#post("Runtime.releaseObjectGroup", { objectGroup: OBJECT_GROUP });
    this.#session.disconnect();
  }

  #getProperties(value: object): Properties {
    this.#box.value = value;
    const objectId = this.#handle("Runtime.callFunctionOn", {
      objectId: this.#boxId,
      functionDeclaration: "function () { return this.value; }",
    });
    return this.#post<Properties>("Runtime.getProperties", {
      objectId,
      ownProperties: true,
      nonIndexedPropertiesOnly: true,
    });
  }

  #handle(method: string, params: object): string {
    return this.#post<{ result: Runtime.RemoteObject }>(method, {
      ...params,
      objectGroup: OBJECT_GROUP,
    }).result.objectId!;
  }

  /** A session on the same thread answers before `post` returns. */
  #post<T>(method: string, params: object): T {
    let failure: Error | null | undefined;
    let answer: unknown;
    this.#session.post(method, params, (error, result) => {
      failure = error;
      answer = result;
    });
    if (failure !== null) throw failure ?? new Error(`the inspector did not answer ${method}`);
    return answer as T;
  }
}

const toArgument = (remote: Runtime.RemoteObject | undefined): Runtime.CallArgument => {
  if (remote?.objectId !== undefined) return { objectId: remote.objectId };
  if (remote?.unserializableValue !== undefined)
    return { unserializableValue: remote.unserializableValue };
  return { value: remote?.value };
};
