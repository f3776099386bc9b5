// Installs a packed Quorate in an empty folder, and checks its README's race before and after the
// fix. It needs only Node and npm, so that it also runs on macOS and Windows.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const [tarball] = process.argv.slice(2);
assert(tarball, "Usage: node .ci/try-tarball.js TARBALL");

const project = mkdtempSync(join(tmpdir(), "quorate-tarball-"));
process.on("exit", () => rmSync(project, { recursive: true, force: true, maxRetries: 5 }));

/** On Windows, npm and npx are scripts that only a shell can start. */
const run = (command, expectedStatus) => {
  const options = { cwd: project, shell: true, encoding: "utf8" };
  const { status, stdout, stderr } = spawnSync(command, options);
  console.log(`$ ${command}\n${stdout}${stderr}`);
  assert.equal(status, expectedStatus, `${command} ended with status ${status}.`);
  return stdout;
};

copyFileSync(tarball, join(project, "quorate.tgz"));
writeFileSync(join(project, "package.json"), "{}");
run("npm install --no-audit --no-fund ./quorate.tgz", 0);

const readme = readFileSync(join(project, "node_modules/quorate/README.md"), "utf8");
const [, booking] = /^```ts file=booking.ts\n(.*?)^```/ms.exec(readme);
const [, command] = /^\$ (npx quorate check booking.ts.*)/m.exec(readme);
const [verdict] = /^violated booking.* depth=\d+ /m.exec(readme);
const [, fix] = /`(buy: .*?)`/.exec(readme);

writeFileSync(join(project, "booking.ts"), booking);
assert(run(command, 1).includes(verdict), `The README shows: ${verdict}`);
assert.match(readFileSync(join(project, "trace.html"), "utf8"), /neverOversold/);

writeFileSync(join(project, "booking.ts"), booking.replace(/buy: .*\}/, fix));
assert.match(run("npx quorate check booking.ts", 0), /^verified booking/m);
