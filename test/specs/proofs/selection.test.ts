import { expect, test } from "vitest";
import { findProofTargets } from "../../../checker/cli/targets/proof-targets.ts";
import { selectProofs } from "./selection.ts";

const COSTS = { huge: 200, large: 70, medium: 30, small: 10 };

test.for([
  { edited: "nothing", prover: false, selected: [], left: [] },
  { edited: "nothing", prover: true, selected: ["small", "medium"], left: ["large", "huge"] },
  { edited: "large", prover: true, selected: ["large", "small"], left: ["medium", "huge"] },
  { edited: "huge", prover: false, selected: [], left: ["huge"] },
])(
  "selectProofs takes $selected if $edited is edited (new prover: $prover)",
  ({ edited, prover, ...expected }) => {
    const candidates = Object.entries(COSTS).map(([name, cpuSeconds]) => ({
      name,
      cpuSeconds,
      isEdited: name === edited,
    }));
    expect(selectProofs(candidates, prover, 90)).toEqual(expected);
  },
);

test.for([
  [{}, ["proof", "proof-validity"]],
  [{ property: ["singleCopy"] }, ["proof"]],
  [{ only: ["backupHasLog:accept"] }, ["proof"]],
  [{ property: ["validity"] }, ["proof-validity"]],
])("with the flags %j, a protocol's name selects the theorems %j", async ([flags, names]) => {
  const found = await findProofTargets(["primary-backup-on-disk"], flags as never, process.cwd());
  expect(found.map(({ name }) => name)).toEqual(names);
});
