// A node of two-phase commit in a program of its own: `commit-node.ts OPTIONS FOLDER`. Node "shop" has a resource manager, which keeps
// a file in the folder for each transaction. It waits in `prepare` or `commit` while there is a file `hold-prepare` or `hold-commit`.
import { existsSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join, parse } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type CommitNodeOptions,
  type ResourceManager,
  startCommitNode,
} from "../../../impl/entries/two-phase-commit.ts";

const options: CommitNodeOptions = JSON.parse(process.argv[2]);
const folder = process.argv[3];

const waitAtGate = async (gate: string): Promise<void> => {
  while (existsSync(join(folder, `hold-${gate}`))) await sleep(10);
};
const finish = (outcome: string) => async (name: string) => {
  await waitAtGate(outcome);
  const file = join(folder, `${name}.prepared`);
  if (existsSync(file)) renameSync(file, join(folder, `${name}.${outcome}`));
};
const resource: ResourceManager = {
  prepare: (name, work) => {
    writeFileSync(join(folder, `${name}.prepared`), work);
    return waitAtGate("prepare");
  },
  commit: finish("commit"),
  abort: finish("abort"),
  recover: () =>
    readdirSync(folder).flatMap((file) => (file.endsWith(".prepared") ? [parse(file).name] : [])),
};

await startCommitNode({ ...options, ...(options.id === "shop" && { resource }) });
console.log("ready");
