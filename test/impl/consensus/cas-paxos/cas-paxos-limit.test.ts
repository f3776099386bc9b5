import { expect, onTestFinished, test } from "vitest";
import { casPaxos, connect, start } from "../../../../impl/entries/cas-paxos.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

test.each([
  [65_536, {}],
  [400_000, { maxValue: 400_000 }],
])(
  "CASPaxos accepts values of up to %i UTF-16 units and refuses longer ones",
  async (max, config) => {
    const { node, close } = await start(casPaxos, {
      data: temporaryFolder(),
      config: { ...config, retry: [30_000, 30_000] },
    });
    onTestFinished(close);
    const client = connect(casPaxos, { at: [node.address], timeoutMs: 30_000 });
    onTestFinished(client.close);
    const [key, value] = ["k", "€".repeat(max)];
    await client.put({ key, value });
    const why = `value: must have at most ${max} UTF-16 units, but has ${max + 1}`;
    expect(await awaitRefusal(client.put({ key, value: `${value}x` }))).toBe(why);
    expect((await client.cas({ key, expected: value, value })).type).toBe("value");
  },
);
