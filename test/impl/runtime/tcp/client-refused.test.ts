// An echo node runs the test protocol "parrot", whose only command is Say. Nothing listens at
// `closedAddress`.
import { describe, expect, test } from "vitest";
import { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import { closedAddress, connectClient, echoCommand, startEchoNode } from "./echo-nodes.ts";

const expectFailure = (request: Promise<unknown>): Promise<unknown> =>
  request.catch((error: unknown) => {
    expect(error).toBeInstanceOf(RequestFailed);
    return error;
  });

describe("an invalid command", () => {
  const invalidCommand = { type: "Shout" } as unknown as ReturnType<typeof echoCommand>;

  test("is refused at once, without affecting other requests", async () => {
    const ann = await startEchoNode("ann");
    const client = connectClient([ann.transport.address]);
    const [before, refused, after] = [
      client.request(echoCommand("a")),
      expectFailure(client.request(invalidCommand)),
      client.request(echoCommand("b")),
    ];
    expect(await refused).toMatchObject({
      outcome: "not-sent",
      message: expect.stringMatching(
        /^refused: not a valid command of parrot: .*: it was not done$/,
      ),
    });
    expect([await before, await after]).toEqual(["a", "b"].map((text) => ({ type: "Said", text })));
    expect(await client.request(echoCommand("c"))).toEqual({ type: "Said", text: "c" });
  });

  test("is rejected by the client if it is not an object, and leaves no timer running", async () => {
    const client = connectClient([closedAddress], {
      isBound: ({ type }) => type === "Say",
      timeoutMs: 1,
    });
    await expect(client.request(null as unknown as ReturnType<typeof echoCommand>)).rejects.toThrow(
      "a command must be an object",
    );
    // A leaked timer would have crashed the process by now.
    expect(await expectFailure(client.request(echoCommand("a")))).toMatchObject({
      outcome: "not-sent",
    });
  });
});
