import assert from "node:assert/strict";

/** Waits until a service refuses a call, and returns the reason. Any other end fails the test. */
export const awaitRefusal = (call: Promise<unknown>): Promise<string> =>
  call.then(
    (result) => assert.fail(`the call was not refused, but returned ${JSON.stringify(result)}`),
    (error) => {
      if (error?.name !== "RequestFailed" || error.refusal === undefined) throw error;
      assert.equal(error.outcome, "not-sent");
      return error.refusal;
    },
  );
