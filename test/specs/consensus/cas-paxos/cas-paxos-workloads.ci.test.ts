// CAS Paxos is linearizable whichever operations its clients choose. In `cas-paxos-open`, an
// operation may start at any time and expect any value, so a workload is just a list of kinds.
import { expect, test } from "vitest";
import {
  type CasPaxosOpen,
  casPaxosOpen,
} from "../../../../specs/consensus/cas-paxos/cas-paxos-open.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge, listSeeds } from "../../../large.ts";
import { checkQuickly } from "../../../support/check-quickly.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";

type Workload = CasPaxosOpen["operations"];

/** Lists every choice of that many operations. Their order does not matter. */
const listWorkloads = (length: number, kinds: Workload = ["get", "put", "cas"]): Workload[] =>
  length === 0
    ? [[]]
    : kinds.flatMap((kind, i) =>
        listWorkloads(length - 1, kinds.slice(i)).map((rest) => [kind, ...rest]),
      );

const pairs = listWorkloads(2).map((operations) => ({ nodes: 3, operations, ballots: 2 }));
const triples = listWorkloads(3).map((operations) => ({ nodes: 2, operations, ballots: 3 }));
const sample = listSeeds(2).map((seed) => pairs[seed % pairs.length]);

test.each(isLarge ? [...sampleEvenly(pairs, 2), ...sampleEvenly(triples, 1)] : sample)(
  "$operations on $nodes nodes is linearizable",
  async (constants) => {
    const target = instance(casPaxosOpen, constants, { symmetry: true });
    expect((await checkQuickly(target, { properties: ["linearizable"] })).verdict).toBe("verified");
  },
);
