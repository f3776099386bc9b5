// Turns a row of a table of commands into a command of the parser.
import { Console } from "node:console";
import type { Command } from "commander";
import { addFields, addOptions, type CommandRow } from "../../impl/cli/command-table.ts";
import { isDocumentReporter, type ReporterName } from "./flags.ts";
import { expandWildcards } from "./wildcards.ts";

export const addCommand = <F extends object>(
  program: Command,
  row: CommandRow<F>,
  setStatus: (status: number) => void,
): void => {
  const command = program
    .command(row.usage)
    .description(row.description)
    .addHelpText("after", `\n${row.helpText}`);
  // Schemas are slow to load, so flags derived from them are added only to the selected command.
  program.hook("preSubcommand", async (_, called) => {
    if (called === command && row.fields) addFields(command, await row.fields());
  });
  addOptions(command, row.options).action(async () => {
    const run = await row.load();
    const flags = command.opts<F>();
    // If stdout is machine-readable, send anything that a user's module logs to stderr.
    if (
      "json" in flags ||
      "emitTest" in flags ||
      ("reporter" in flags && isDocumentReporter(flags.reporter as ReporterName)) ||
      ("format" in flags && flags.format !== "text")
    )
      globalThis.console = new Console(process.stderr);
    const takesManyFiles = command.registeredArguments.some(({ variadic }) => variadic);
    const args =
      process.platform === "win32" && takesManyFiles
        ? command.args.flatMap((argument) => expandWildcards(argument, process.cwd()))
        : command.args;
    setStatus(await run(args, flags));
  });
};
