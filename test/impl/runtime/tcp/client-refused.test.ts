import { describe, expect, test } from "vitest";
import { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import { client, nowhere, parrot, say } from "./parrots.ts";

const failure = (request: Promise<unknown>): Promise<unknown> =>
  request.catch((error: unknown) => {
    expect(error).toBeInstanceOf(RequestFailed);
    return error;
  });

describe("a request that no node can make anything of", () => {
  const nonsense = { type: "Shout" } as unknown as ReturnType<typeof say>;

  test("is refused at once, and those beside it are answered", async () => {
    const ann = await parrot("ann");
    const asking = client([ann.transport.address]);
    const [before, refused, after] = [
      asking.request(say("a")),
      failure(asking.request(nonsense)),
      asking.request(say("b")),
    ];
    expect(await refused).toMatchObject({
      outcome: "not-sent",
      message: expect.stringMatching(
        /^refused: not a valid command of parrot: .*: it was not done$/,
      ),
    });
    expect([await before, await after]).toEqual(["a", "b"].map((text) => ({ type: "Said", text })));
    expect(await asking.request(say("c"))).toEqual({ type: "Said", text: "c" });
  });

  test("is refused here if it is no object, and leaves nothing behind", async () => {
    const asking = client([nowhere], { isBound: ({ type }) => type === "Say", timeoutMs: 1 });
    await expect(asking.request(null as unknown as ReturnType<typeof say>)).rejects.toThrow(
      "a command must be an object",
    );
    // A timer that had been left behind would end the process by now.
    expect(await failure(asking.request(say("a")))).toMatchObject({ outcome: "not-sent" });
  });
});
