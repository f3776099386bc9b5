// The certificates and the systemd unit of docs/how-to/operations.md.
import { execSync, spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { raft } from "../../impl/consensus/raft/raft.ts";
import { backup } from "../../impl/kit/backup.ts";
import { keyValue } from "../../impl/storage/key-value/key-value.ts";
import { newBackupFile, startNode } from "../impl/runtime/backup/clusters.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { blocksOf, textOf } from "./pages.ts";

test("the openssl commands create certificates with the documented roles", async () => {
  const cwd = temporaryFolder();
  const lines =
    textOf("docs/how-to/operations.md")
      .replaceAll("\\\n", "")
      .match(/^openssl .*/gm) ?? [];
  for (const line of lines) execSync(line.replace("10.0.0.1", "127.0.0.1"), { cwd, stdio: "pipe" });
  const tlsOf = (name: string) => ({
    cert: join(cwd, `${name}.pem`),
    key: join(cwd, `${name}.key`),
    ca: join(cwd, "ca.pem"),
  });
  const isAuthority = (name: string) => new X509Certificate(readFileSync(tlsOf(name).cert)).ca;
  expect(["ca", "a", "admin", "app"].filter(isAuthority)).toEqual(["ca"]);
  const store = raft(keyValue);
  const { node } = await startNode(store, { data: join(cwd, "data"), tls: tlsOf("a") });
  const options = { file: newBackupFile(), at: [node.address], timeoutMs: 60_000 };
  await expect(backup(store, { ...options, tls: tlsOf("app") })).rejects.toThrow(
    "OU=quorate-admin",
  );
  expect(await backup(store, { ...options, tls: tlsOf("admin") })).toMatchObject({ node: "a" });
});

test.runIf(!spawnSync("systemd-analyze", ["--version"]).error)("systemd accepts the unit", () => {
  const [unit] = blocksOf("file").filter(({ name }) => name === "quorate.service");
  const file = join(temporaryFolder(), unit.name);
  // The program must exist for the check, and Quorate is not installed in /opt here.
  writeFileSync(file, unit.text.replace(/(?<=ExecStart=)\S+/, process.execPath));
  const { status, stderr } = spawnSync("systemd-analyze", ["verify", file], { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});
