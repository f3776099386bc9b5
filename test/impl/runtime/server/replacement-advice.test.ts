import { expect, test } from "vitest";
import { checkLogProgress } from "../../../../impl/runtime/identity/check-hello.ts";
import { refusalToError } from "../../../../impl/runtime/server/replacement.ts";
import type { NodeHello } from "../../../../impl/runtime/tcp/hello.ts";

test("an outdated node suggests --replace only if its protocol has it", () => {
  const refusal = checkLogProgress({ node: "a", lsn: 1 } as NodeHello, 2)!;
  const { message } = refusalToError(refusal, {});
  expect(message).not.toContain("--replace");
  expect(message).toContain("replace-a-disk.md");
  const replacing = () => ({ type: "Joining" });
  expect(refusalToError(refusal, { replacing }).message).toContain("--replace");
});
