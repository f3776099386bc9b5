import { describe, expect, test } from "vitest";
import { conforms } from "../../../checker/conform/conforms.ts";
import { multiPaxosMapping } from "../../../impl/consensus/multi-paxos/multi-paxos.mapping.ts";
import { multiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { MultiPaxosState } from "../../../impl/consensus/multi-paxos/schema.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore } from "../../../impl/kit/create-core.ts";
import { mutate, type Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { createSystem } from "../../../impl/runtime/system/system.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { multiPaxos as spec } from "../../../specs/consensus/multi-paxos.ts";
import { instance } from "../../../specs/language/index.ts";
import { isLarge } from "../../large.ts";

describe("Multi-Paxos follows its spec, step by step", () => {
  const nodes = ["a", "b"];
  const right = multiPaxos(keyValue) as unknown as Protocol<Schema, MultiPaxosState>;
  const held = (protocol: typeof right, elections: number) => {
    const target = instance(spec, {
      acceptors: 2,
      replicas: 2,
      commands: 1,
      slots: 1,
      ballots: 2 * elections,
    });
    const whole = createSystem({
      core: createPureCore(protocol),
      nodes: Object.fromEntries(nodes.map((node) => [node, resolveConfig(protocol, { nodes })])),
      timers: elections,
      requests: [
        { session: "one", seq: 1, to: "a", command: { type: "put", key: "k", value: "x" } },
      ],
    });
    return conforms(target, whole, multiPaxosMapping(right, nodes, ["one"])(target));
  };

  test.each(isLarge ? [1, 2] : [1])("with %i elections", async (elections) => {
    const { verdict, divergence } = await held(right, elections);
    expect(divergence).toBeUndefined();
    expect(verdict).toBe("conforms");
  });

  test("not if a node tells of votes that are not on disk", async () => {
    expect((await held(mutate(right, { early: ["Accepted"] }), 1)).verdict).toBe("diverges");
  });

  test.runIf(isLarge)("not if a node votes in spite of a later promise", async () => {
    const Accept: typeof right.receive.Accept = (node, message, from) => {
      node.append({
        type: "Accepted",
        ballot: message.ballot,
        slot: message.slot,
        entry: message.entry,
      });
      node.send(from, { type: "Accepted", ballot: message.ballot, slot: message.slot });
    };
    expect((await held(mutate(right, { receive: { Accept } }), 2)).verdict).toBe("diverges");
  });
});
