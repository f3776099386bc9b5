// Compares the implementations that `quorate list` shows with the catalogue, the commands and the
// files.
import { readdirSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { expect, test } from "vitest";
import {
  IMPLEMENTED_PROTOCOLS,
  listImplementations,
} from "../../../checker/cli/implementations.ts";
import { loadModule } from "../../../checker/cli/targets/load-module.ts";
import { kitProtocols } from "../../../impl/cli/kit-protocols.ts";
import { runCommit, runStore } from "../../../impl/cli/node-commands.ts";
import { createQueryRow } from "../../../impl/cli/query-command.ts";
import { catalogue } from "../../../specs/index.ts";

const ROOT = resolve(import.meta.dirname, "../../..");
const protocols = catalogue.map(({ protocol }) => protocol);
const commands = [
  ...[...Object.keys(kitProtocols), runStore.usage, runCommit.usage].map(
    (name) => `quorate run ${name}`,
  ),
  `quorate ${createQueryRow(loadModule).usage.split(" ")[0]}`,
];
const { exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

const isModule = (name: string): boolean => name.replace(/^quorate\//, "./") in exports;

test("every implemented protocol is in the catalogue (set `of` in its row if the names differ)", () => {
  expect(IMPLEMENTED_PROTOCOLS.filter((protocol) => !protocols.includes(protocol))).toEqual([]);
});

test("every implementation is a command or a module", () => {
  const implementations = protocols.flatMap(listImplementations);
  expect(implementations.filter((name) => !commands.includes(name) && !isModule(name))).toEqual([]);
});

test("every command that runs a protocol is listed as an implementation", () => {
  const implementations = protocols.flatMap(listImplementations);
  expect(commands.filter((command) => !implementations.includes(command))).toEqual([]);
});

test("a protocol with a file of its name under impl/ has a row in checker/cli/implementations.ts", () => {
  const files = readdirSync(join(ROOT, "impl"), { recursive: true, encoding: "utf8" }).map((file) =>
    basename(file),
  );
  const missing = protocols.filter(
    (protocol) => files.includes(`${protocol}.ts`) && listImplementations(protocol).length === 0,
  );
  expect(missing).toEqual([]);
});
