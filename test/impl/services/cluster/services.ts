// The two services of the model-based test. Each write has a unique id, which the service stores.
import assert from "node:assert/strict";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { ledgerV1, ledgerV2 } from "./ledger.ts";

export interface Service {
  /** The state machine before and after a rollout. */
  readonly versions: readonly [object, object];
  /** Fields that make a write unusual, invalid or large. */
  readonly unusual: readonly object[];
  readonly invalid: readonly object[];
  readonly large: object;
  write(client: Untyped, id: string, fields: object, options?: object): Promise<Untyped>;
  /** Returns the ids of all stored writes, and checks that the state is consistent. */
  read(client: Untyped, fields?: object): Promise<string[]>;
}

const largeText = "€".padEnd(9_000, "x");

const store: Service = {
  versions: [keyValue, keyValue],
  unusual: [{ ttl: 10 ** 9 }, { value: "" }, { value: "\0😀" }],
  invalid: [{ key: "" }, { ttl: -1 }, { rewind: true }],
  large: { key: "large", value: largeText },
  write: async (client, id, fields, options) => {
    // Large values overwrite one key, so the store stays small while its log and results grow.
    if (fields !== store.large) return client.put({ key: id, value: id, ...fields }, options);
    await client.put(fields);
    return store.write(client, id, {}, options);
  },
  read: async (client, fields) => {
    // A wrapper may pass one request id to every call.
    const list = (prefix: string) =>
      client.list({ prefix, most: 1_000, ...fields }, { idempotencyKey: "request" });
    const [all, none] = await Promise.all([list("w"), list("unused")]);
    assert.deepEqual(none.keys, [], "a read got the result of another");
    return all.keys;
  },
};

const ledger: Service = {
  versions: [ledgerV1, ledgerV2],
  unusual: [{ tags: "red,blue" }, { title: " " }, { word: "constructor" }, { word: "toString" }],
  invalid: [{ link: "shop" }, { due: "2030-01-01" }, { word: "forbidden" }, { word: "%" }],
  large: { memo: largeText },
  write: (client, id, fields, options) => client.record({ id, price: 1, ...fields }, options),
  read: async (client, fields) => {
    const { ids, cents, words } = await client.audit(fields);
    assert.equal(
      cents,
      100 * ids.length,
      `the account has ${cents} cents after ${ids.length} writes`,
    );
    assert.equal(words, String(ids.length), `the count of words is ${words}`);
    return ids;
  },
};

export const services = { store, ledger };
