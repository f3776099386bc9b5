import { expect, test } from "vitest";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { connect } from "../../../impl/kit/client.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { createPureCore } from "../../../impl/kit/create-core.ts";
import { natural } from "../../../impl/kit/fields.ts";
import { protocol } from "../../../impl/kit/protocol.ts";
import { schema } from "../../../impl/kit/schema.ts";
import { start } from "../../../impl/kit/start.ts";
import { replicated } from "../../../impl/kit/state-machine.ts";
import { awaitRefusal } from "../../support/await-refusal.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const doublingSchema = schema({
  config: {},
  messages: {},
  records: {},
  timers: {},
  commands: { double: { of: natural.default(21) } },
  results: { total: { total: natural } },
});

const doubling = protocol(
  { name: "doubling", version: 1, schema: doublingSchema },
  {
    initial: () => ({}),
    apply: {},
    checkpoint: () => [],
    receive: {},
    expire: {},
    serve: {
      double: (node, { of }, request) => node.reply(request, { type: "total", total: 2 * of }),
    },
  },
);

test("a field that a command omits gets its default", () => {
  const core = createPureCore(doubling);
  const { state } = core.boot(resolveConfig(doubling, { nodes: ["a"] }), "a", {
    lsn: 0,
    records: [],
  } as never);
  const command = { type: "double" } as never;
  const { effects } = core.step(state, { kind: "request", session: "s", seq: 1, command });
  expect(effects).toMatchObject([{ kind: "reply", result: { type: "total", total: 42 } }]);
});

test("state machine calls apply defaults, and an invalid value is refused with its field's name", async () => {
  const machine = replicated({
    name: "scaling",
    reads: [],
    initial: () => ({}),
    commands: {
      scale: { of: natural, by: natural.default(2) },
      double: doublingSchema.commands.double,
    },
    results: doublingSchema.results,
    apply: {
      scale: (_, { of, by }) => ({ type: "total", total: of * by }),
      double: (_, { of }) => ({ type: "total", total: 2 * of }),
    },
  });
  const node = await start(raft(machine), { data: temporaryFolder() });
  const client = connect(raft(machine), { at: [node.node.address] });
  expect(await node.double()).toEqual({ type: "total", total: 42 });
  expect(await client.scale({ of: 4 })).toEqual({ type: "total", total: 8 });
  // @ts-expect-error: this field has no default.
  await awaitRefusal(client.scale({ by: 4 }));
  expect(await awaitRefusal(client.scale({ of: -4 }))).toEqual(
    "of: Too small: expected number to be >=0 (got -4)",
  );
  await client.close();
  await node.close();
});
