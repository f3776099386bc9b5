// The program of a node that `process-cluster.ts` starts. Its argument says what to run; it sends a message when it listens.
import { findProtocols, type Mistake, mutate } from "../../../impl/kit/protocol.ts";
import type { Schema } from "../../../impl/kit/schema.ts";
import { type StartOptions, start } from "../../../impl/kit/start.ts";
import { importModule } from "../../loader/import-module.ts";

export interface NodeProgram {
  readonly module: string;
  readonly name: string;
  readonly mutant: string | undefined;
}

// It never outlives its test.
process.on("disconnect", () => process.exit());
if (!process.connected) process.exit();

const { module, name, mutant, ...options } = JSON.parse(process.argv[2]) as NodeProgram &
  StartOptions<Schema>;
const loaded = await importModule(module);
const [right, ...others] = findProtocols(loaded).filter((one) => one.name === name);
if (right === undefined || others.length > 0)
  throw new Error(`${module} must export exactly one protocol "${name}"`);
const mutants = loaded.mutants as
  | Record<string, { readonly mistake: Mistake<Schema, unknown> }>
  | undefined;
const mistake = mutant === undefined ? undefined : mutants?.[mutant]?.mistake;
if (mutant !== undefined && mistake === undefined)
  throw new Error(`${module} must export \`mutants\` with "${mutant}"`);

const { node } = await start(mistake ? mutate(right, mistake) : right, options);
process.send?.("ready");
throw await node.ended;
