// Node c behaves like the first release, which had no compare-and-set: it ignores the fields that
// messages have gained since. Clients use the other nodes, and must see linearizable results.
import { describe } from "vitest";
import { mutate } from "../../../../impl/kit/protocol.ts";
import type { Command } from "../../../../impl/replication/quorum-store/schema.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import { testTable } from "../../kit/conformance.ts";
import { drawAnyKeyCommand, SMALL_LIMITS, storeModel } from "./workloads.ts";

const NEW_FIELDS = ["claim", "promised", "outbid", "range", "joining"];

const omitNewFields = (message: object) =>
  Object.fromEntries(Object.entries(message).filter(([field]) => !NEW_FIELDS.includes(field)));

const receive = Object.fromEntries(
  Object.entries(store.receive).map(([type, handle]) => [
    type,
    (node: Parameters<typeof handle>[0], message: object, from: string) =>
      handle(node, (node.self === "c" ? omitNewFields(message) : message) as never, from),
  ]),
);

/** Conflicting writes go through different nodes. */
const pickNode = (command: Command) => ("value" in command && command.value === "x" ? "a" : "b");

describe("a quorum store with one node of the first release", () => {
  // Declares a test for each cluster size, which checks random runs with faults against the model.
  testTable({
    protocol: mutate(store, { receive }),
    config: SMALL_LIMITS,
    model: storeModel,
    alsoSimulated: {
      "3 nodes": { nodes: 3, seeds: 6, next: drawAnyKeyCommand, to: pickNode },
      "5 nodes": { nodes: 5, seeds: 2, next: drawAnyKeyCommand, to: pickNode },
    },
  });
});
