import { expect, test } from "vitest";
import { check } from "../../../../../../checker/check/check.ts";
import type { Untyped } from "../../../../../../checker/model/schema/schema.ts";
import {
  type AnySpec,
  ids,
  instance,
  ordered,
  range,
  refinement,
  spec,
  unordered,
} from "../../../../../../specs/language/index.ts";

const Node = ids("node", 1);
const [node] = Node.values;
const job = { type: "Job", from: node, to: node } as const;

/** Jobs are taken from a network one at a time, if `mayTake` accepts their number of copies. */
const jobs = (
  net: Untyped,
  init: Untyped,
  mayTake: (copies: number) => boolean,
  refines = {},
): AnySpec =>
  spec({
    name: "jobs",
    state: { net },
    init: { net: init },
    actions: {
      take: {
        params: { m: net.any("Job") },
        guard: (s: Untyped, { m }: Untyped) => mayTake(s.net.copies(m)),
        effect: (s: Untyped, { m }: Untyped) => {
          s.net.consume(m);
        },
      },
    },
    refines,
    terminal: () => true,
  }) as Untyped;

const NETWORK_OPTIONS = { between: Node, atMost: 2 };
const bag = () => unordered({ ...NETWORK_OPTIONS, messages: { Job: {} } });
const PRIORITIES = [0, 1].map((priority) => ({ ...job, priority }));

test.each([
  [
    "that differ only in an unmapped field",
    () => unordered({ ...NETWORK_OPTIONS, messages: { Job: { priority: range(0, 1) } } }),
    PRIORITIES,
  ],
  ["in a queue", () => ordered({ ...NETWORK_OPTIONS, messages: { Job: {} } }), [job, job]],
  ["in a bag", bag, [job, job]],
])("a refinement maps two messages %s to two copies in the abstract bag", async (_, net, init) => {
  const refining = (mayTake: (copies: number) => boolean) => {
    const abstract = instance(() => jobs(bag(), [job, job], mayTake), {});
    return instance(
      () =>
        jobs(net(), init, () => true, {
          other: refinement(abstract as Untyped, ((s: Untyped) => s) as Untyped),
        }),
      {},
    );
  };
  for (const engine of ["compiled", "reference"] as const) {
    expect(
      (
        await check(
          refining((copies) => copies <= 2),
          { engine },
        )
      ).verdict,
    ).toBe("verified");
    expect(
      (
        await check(
          refining((copies) => copies === 1),
          { engine },
        )
      ).verdict,
    ).toBe("violated");
  }
});
