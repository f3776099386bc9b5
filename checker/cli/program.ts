import { Console } from "node:console";
import { Command, CommanderError } from "commander";
import { addFields, addOptions, type CommandRow } from "../../impl/cli/command-table.ts";
import { installKit } from "../../impl/cli/kit-protocols.ts";
import { installKv } from "../../impl/cli/kv-commands.ts";
import {
  balance,
  get,
  listInDoubt,
  openAccount,
  put,
  resolveInDoubt,
  runCommit,
  runStore,
  status as statusOf,
  transfer,
} from "../../impl/cli/node-commands.ts";
import { createQueryRow } from "../../impl/cli/query-command.ts";
import { redactSecrets } from "../../impl/runtime/redact.ts";
import {
  check,
  conform,
  explore,
  history,
  init,
  list,
  mutants,
  replay,
  simulate,
  worker,
} from "./commands.ts";
import { reportError } from "./errors.ts";
import { isDocumentReporter, type ReporterName } from "./flags.ts";
import { loadModule } from "./targets/load-module.ts";
import { readVersion } from "./version.ts";

/** Runs the command line and returns the exit status. A mistake in the call itself is status 2. */
export const run = async (argv: readonly string[]): Promise<number> => {
  let status = 0;
  const program = new Command("quorate")
    .description(
      "Check distributed protocols exhaustively, and run their reference implementations.",
    )
    .version(readVersion())
    .showHelpAfterError("(see --help)")
    .configureOutput({ outputError: (text, write) => write(redactSecrets(text)) })
    .exitOverride();
  const done = (result: number) => {
    status = result;
  };
  program.commandsGroup("Check specs:");
  addCommand(program, list, done);
  addCommand(program, check, done);
  addCommand(program, mutants, done);
  addCommand(program, simulate, done);
  addCommand(program, replay, done);
  addCommand(program, explore, done);
  addCommand(program, init, done);
  addCommand(program, worker, done);
  program.commandsGroup("Judge what a program did:");
  addCommand(program, conform, done);
  addCommand(program, history, done);
  program.commandsGroup("Run protocols as processes:");
  const running = program.command("run").description("run one node of a protocol");
  addCommand(running, runStore, done);
  addCommand(running, runCommit, done);
  const asking = program
    .command("ask")
    .description("send a request to a node of any protocol, and print the answer");
  addCommand(program, statusOf, done);
  installKv(program, (kv, row) => addCommand(kv, row, done));
  addCommand(program, put, done);
  addCommand(program, get, done);
  const accounts = program
    .command("account")
    .description("open and read accounts of a store that runs two-phase-commit");
  addCommand(accounts, openAccount, done);
  addCommand(accounts, balance, done);
  addCommand(program, transfer, done);
  const inDoubt = program
    .command("in-doubt")
    .description("finish the transfers of a coordinator that was replaced");
  addCommand(inDoubt, listInDoubt, done);
  addCommand(inDoubt, resolveInDoubt, done);
  program.commandsGroup("Query tables over several sites:");
  addCommand(program, createQueryRow(loadModule), done);
  try {
    await installKit({ running, asking, loadModule }, argv, done);
    await program.parseAsync(argv, { from: "user" });
    return status;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
    return reportError(error, argv.includes("--stack"));
  }
};

const addCommand = <F extends object>(
  program: Command,
  row: CommandRow<F>,
  done: (status: number) => void,
): void => {
  const command = program
    .command(row.usage)
    .description(row.description)
    .addHelpText("after", `\n${row.helpText}`);
  // Schemas are slow to load, so only the command that is called gets the flags of its fields.
  program.hook("preSubcommand", async (_, called) => {
    if (called === command && row.fields) addFields(command, await row.fields());
  });
  addOptions(command, row.options).action(async () => {
    const run = await row.load();
    const flags = command.opts<F>();
    // Whatever a user's module prints must not mix with the lines of JSON, nor with a report.
    if (
      "json" in flags ||
      "emitTest" in flags ||
      ("reporter" in flags && isDocumentReporter(flags.reporter as ReporterName)) ||
      ("format" in flags && flags.format !== "text")
    )
      globalThis.console = new Console(process.stderr);
    done(await run(command.args, flags));
  });
};
