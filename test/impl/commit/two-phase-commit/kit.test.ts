import { conformance } from "../../../../checker/testing/protocol/conformance.ts";
import { commitConfig } from "../../../../impl/commit/two-phase-commit/config.ts";
import {
  commitConstants,
  twoPhaseCommitMapping,
} from "../../../../impl/commit/two-phase-commit/mapping.ts";
import { flattenState } from "../../../../impl/commit/two-phase-commit/state.ts";
import type { Presumed } from "../../../../impl/commit/two-phase-commit/variants.ts";
import { mappingWithStateView } from "../../../../impl/kit/state-view.mapping.ts";
import { twoPhaseCommitRecovery } from "../../../../specs/commit/two-phase-commit-recovery/two-phase-commit-recovery.ts";
import { accounts, next, nodeFor, open, transfer } from "./accounts.ts";
import { commit, mutants } from "./kit.mutants.ts";

const config = commitConfig({ coordinator: "a", participants: ["b", "c"], takesOverAfter: null });
const moved = transfer("t", "b", "c");
const asked = [open("b"), open("c"), moved];
const requests = [...asked, { type: "balance", account: "c" } as const].map(
  (one) => ["abc".indexOf(nodeFor(one)), one] as const,
);
const presuming = (presumed: Presumed) => ({
  nodes: 3,
  config: { presumed },
  constants: commitConstants({ ...config, presumed }, moved),
  clients: [asked.map((one) => [nodeFor(one), one] as const)],
  takes: ["coordinatorTimesOut"],
  timers: 1,
});
const random = { nodes: 3, config: { takesOverAfter: 1, limits: { log: 6 } }, next, to: nodeFor };

conformance({
  protocol: commit,
  spec: twoPhaseCommitRecovery,
  mapping: (target) =>
    mappingWithStateView(
      twoPhaseCommitMapping({ config, transfer: moved, tx: { start: 1, number: 1 } })(target),
      flattenState,
    ),
  config,
  model: accounts,
  explored: { "a transfer and a reader": { nodes: 3, requests, states: 22_436, large: true } },
  followed: {
    "abort presumed": presuming("abort"),
    "commit presumed, one crash": { ...presuming("commit"), crashes: 1, large: true },
  },
  simulated: { ...random, seeds: 10 },
  processes: { ...random, module: new URL("./kit.mutants.ts", import.meta.url), large: true },
  mutants,
});
