import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import { expect, onTestFinished, test, vi } from "vitest";
import { run } from "../../../../checker/cli/program.ts";
import { z } from "../../../../impl/kit/fields.ts";
import { formatIssues } from "../../../../impl/kit/schema.ts";
import { toAddresses } from "../../../../impl/runtime/tcp/address.ts";
import { loadTlsCredentials } from "../../../../impl/runtime/tcp/tls.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { createAuthority } from "./certificates.ts";

/** Returns the thrown error as text, with its stack, cause and fields. */
const errorOf = (action: () => unknown): string => {
  try {
    action();
  } catch (error) {
    return inspect(error, { maxStringLength: null });
  }
  throw new Error("nothing was thrown");
};

const stderrOf = async (...args: string[]): Promise<string> => {
  let text = "";
  const spy = vi.spyOn(process.stderr, "write").mockImplementation((chunk) => {
    text += String(chunk);
    return true;
  });
  onTestFinished(() => spy.mockRestore());
  expect(await run(args)).toBe(2);
  return text;
};

test("no TLS error contains a key, wherever and however it was given", () => {
  const ours = createAuthority();
  const good = loadTlsCredentials(ours.issue("one"));
  const key = readFileSync(ours.issue("other").key, "utf8");
  const lines = key.trim().split("\n").slice(1, -1);
  const base64 = Buffer.from(key).toString("base64");
  const forms = [
    key,
    key.replaceAll("\n", "\\n"),
    key.slice(5),
    lines.join(""),
    base64,
    `${key.slice(12)}\0`,
    Buffer.from(key),
  ];
  for (const form of forms)
    for (const mistake of [{ key: form }, { cert: form }, { key: form, ca: lines.join("\n") }]) {
      const error = errorOf(() => loadTlsCredentials({ ...good, ...mistake } as never));
      expect(error).toMatch(/^RangeError: tls\.(key|cert|ca): /);
      for (const secret of [lines[1].slice(0, 20), base64.slice(100, 120)])
        expect(error).not.toContain(secret);
    }
});

test.each([
  "redis://me:hunter2@127.0.0.1:1",
  "me:hunter2@127.0.0.1:1",
  "redis://me:hunter2,x@127.0.0.1:1",
])("error messages do not reveal the password of %s", async (url) => {
  const node = ["run", "raft", "--id", "a", "--data", temporaryFolder()];
  const errors = [
    errorOf(() => toAddresses(url)),
    formatIssues(z.object({ address: z.number() }).safeParse({ address: url }).error!, {
      address: url,
    }),
    await stderrOf("status", "--at", url),
    await stderrOf("status", `--url=${url}`),
    await stderrOf(...node, "--peers", url),
    await stderrOf(...node, "--peers", `a=${url}`),
    await stderrOf(...node, "--listen", url),
    await stderrOf(...node, "--listen", "127.0.0.1:0", "--redis", url),
  ];
  for (const error of errors) expect(error).not.toMatch(/hunter2|^$/);
});

test("command line errors do not reveal a private key", async () => {
  const ours = createAuthority();
  const { cert, ca } = ours.issue("one");
  const key = readFileSync(ours.issue("other").key, "utf8");
  const status = ["status", "--at", "127.0.0.1:1", "--tls-cert", cert, "--tls-ca", ca];
  for (const rest of [
    ["--tls-key", key],
    [`--tls-kye=${key}`],
    [key],
    ["--tls-key", ...key.trim().split(/\s+/)],
  ]) {
    const error = await stderrOf(...status, ...rest);
    expect(error).toMatch(/is not the key|unknown option/);
    expect(error).not.toContain(key.split("\n")[2]);
  }
});
