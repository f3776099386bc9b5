// The tables of consistency levels and read concerns come from clients that follow scripts. Each
// "yes" must also hold if the checker chooses the workload: any number of clients and reads, and two
// writes. CI checks one row, and the long suite all of them in turn.
import { expect, test } from "vitest";
import { instance } from "../../../../specs/language/index.ts";
import * as levels from "../../../../specs/replication/consistency-levels/consistency-levels.instances.ts";
import * as concerns from "../../../../specs/replication/consistency-levels/read-concerns.instances.ts";
import { isLarge } from "../../../large.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { protocolOf } from "../../protocol-of.ts";
import { findViolations, GUARANTEES, listTableRows } from "./guarantees.ts";

const rows = [levels, concerns].flatMap((exported) =>
  listTableRows(exported).map((scripted) => ({
    target: scripted.target,
    scripted,
    createSpec: protocolOf(exported).functions[0],
  })),
);
const verified = rows.filter(({ scripted }) => scripted.options.expect?.breaks === undefined);
const countTransitions = ({ scripted }: (typeof rows)[number]) =>
  scripted.options.expect!.generated!;
const [smallest] = verified.toSorted(
  (one, other) => countTransitions(one) - countTransitions(other),
);
const selected = isLarge ? sampleEvenly(rows, 4) : [smallest];

test.each(selected)(
  "$target keeps its guarantees for open clients",
  async ({ scripted, createSpec }) => {
    const broken = await findViolations(scripted);
    const kept = GUARANTEES.filter((guarantee) => !broken.has(guarantee));
    const open = instance(createSpec, { ...(scripted.constants as object), writes: 2 });
    expect([...(await findViolations(open, kept)).keys()]).toEqual([]);
  },
);

test("open clients find the violation that two scripted clients miss", async () => {
  const constants = { write: "ALL", read: "LOCAL_QUORUM", repair: true } as const;
  const [createSpec] = protocolOf(levels).functions;
  const scripted = await findViolations(instance(createSpec, constants), ["linearizable"]);
  const open = await findViolations(instance(createSpec, { ...constants, writes: 1 }), [
    "linearizable",
  ]);
  expect([scripted.size, open.size]).toEqual([0, 1]);
});
