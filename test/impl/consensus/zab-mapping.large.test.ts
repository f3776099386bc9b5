import { conformance } from "../../../checker/testing/protocol/conformance.ts";
import type { Ballot } from "../../../impl/consensus/ballot.ts";
import { zab } from "../../../impl/consensus/zab/zab.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { zabMapping } from "../../../impl/services/key-value/zab.mapping.ts";
import { zab as spec } from "../../../specs/consensus/zab-recovery.ts";
import { recordByRecord } from "../kit/record-by-record.ts";

const store = zab(keyValue);

conformance({
  protocol: store,
  spec,
  mapping: (target, { nodes }) => zabMapping(target, nodes),
  followed: {
    "three nodes, elections and a crash": {
      constants: { servers: 3, proposals: [0, 1, 1] },
      nodes: 3,
      clients: [[["a", { type: "put", key: "k", value: "v" }]]],
      timers: 6,
      crashes: 1,
      walks: 200,
      // Node a may lead the first epoch, and b the second.
      allows: (step, before) => {
        const records = step.effects.flatMap((effect) =>
          effect.kind === "append" ? effect.records : [],
        );
        const epochs = records.flatMap(
          (record) => (record as { readonly epoch?: Ballot }).epoch ?? [],
        );
        return (
          recordByRecord(step, before) &&
          epochs.every(({ round, leader }) => leader === "ab"[round - 1])
        );
      },
      takes: ["newEpoch", "ackEpoch", "newLeader", "writeHistory", "writeEpoch", "propose", "ack"],
    },
  },
  mutants: {
    "one promise counts for all": {
      mistake: {
        receive: {
          AckEpoch: (node, message) => {
            for (const from of node.config.nodes) store.receive.AckEpoch(node, message, from);
          },
        },
      },
      foundBy: "followed",
    },
  },
});
