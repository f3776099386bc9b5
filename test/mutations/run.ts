// `npm run mutations`: measures how many random one-line mutations of the source CI's tests catch.
//
//   --seed N    chooses the sample; or name mutations by their ids
//   --list      only prints the sample
//   --nearest   runs only the tests nearest to each mutation, so a survivor is cheap
//   --record    adds those that are caught to caught.json
//   --caught    tries those of caught.json again, each with the test that caught it
import { parseArgs } from "node:util";
import { listProjectFiles, readProjectFile } from "../architecture/project-files.ts";
import { listOutdated, readCaught, writeCaught } from "./caught.ts";
import {
  chooseMutations,
  findMutation,
  formatMutation,
  listMutations,
  type Mutation,
  orderTests,
} from "./choose.ts";
import { createCopy, type Trial, tryMutation } from "./trial.ts";

const SAMPLE_SIZE = 60;
/** The specs of protocols are left out, because `quorate mutants --auto` covers them. */
const SOURCE = /^(checker|impl|specs\/language)\/.*(?<!\.d)\.ts$/;
const CI_TEST = /^test\/.*(?<!\.large)\.test\.ts$/;

const fail = (message: string): never => {
  console.error(
    `${message}\nUsage: npm run mutations -- [--seed N] [--list] [--nearest] [--record] [--caught] [ID...]`,
  );
  process.exit(2);
};

const readArguments = () => {
  const flag = { type: "boolean" } as const;
  const options = {
    seed: { type: "string" },
    list: flag,
    nearest: flag,
    record: flag,
    caught: flag,
  } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return fail((error as Error).message);
  }
};

const { values, positionals } = readArguments();
const seed = Number(values.seed ?? 1);
if (!Number.isInteger(seed)) fail(`The seed must be an integer, not ${values.seed}.`);

const files = listProjectFiles().sort();
const tests = files.filter((file) => CI_TEST.test(file));
const caught = readCaught();
if (values.caught) {
  if (positionals.length > 0) fail("--caught tries all recorded mutations, and takes no ids.");
  const outdated = listOutdated(caught, files);
  if (outdated.length > 0) fail(outdated.join("\n"));
}

const listBatches = ({ id, file }: Mutation): string[][] => {
  if (values.caught) return [[caught[id].test]];
  const batches = orderTests(file, tests);
  return values.nearest ? batches.slice(0, 1) : batches;
};

const ids = values.caught ? Object.keys(caught) : positionals;
const sources = values.caught
  ? ids.map((id) => caught[id].file)
  : files.filter((file) => SOURCE.test(file));
const all = sources.flatMap((file) => listMutations(file, readProjectFile(file)));
const chosen =
  ids.length > 0 ? ids.map((id) => findMutation(all, id)) : chooseMutations(all, seed, SAMPLE_SIZE);

if (values.list) console.log(chosen.map(formatMutation).join("\n"));
else {
  const copy = createCopy();
  const idsByOutcome: Record<Trial["outcome"], string[]> = {
    caught: [],
    survived: [],
    undecided: [],
  };
  for (const mutation of chosen) {
    console.log(formatMutation(mutation));
    const { outcome, reason, test } = await tryMutation(copy, mutation, listBatches(mutation));
    if (values.record && test !== undefined)
      writeCaught({ ...readCaught(), [mutation.id]: { file: mutation.file, test } });
    console.log(`  ${outcome} ${reason}`);
    idsByOutcome[outcome].push(mutation.id);
  }
  for (const [outcome, ids] of Object.entries(idsByOutcome))
    if (ids.length > 0)
      console.log(`${outcome} ${ids.length} of ${chosen.length}: ${ids.join(" ")}`);
  process.exitCode = idsByOutcome.caught.length === chosen.length ? 0 : 1;
}
