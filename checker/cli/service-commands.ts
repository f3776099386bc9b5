// Adds the commands of impl/cli/, which run and query services, to the parser.
import type { Command } from "commander";
import { backupRow, createRestoreRow } from "../../impl/cli/backup-commands.ts";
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
import { COMMIT_CLIENTS } from "../../impl/cli/suggest-client.ts";
import { addCommand } from "./add-command.ts";
import { loadModule } from "./targets/load-module.ts";

export const addServiceCommands = async (
  program: Command,
  argv: readonly string[],
  setStatus: (status: number) => void,
): Promise<void> => {
  program.commandsGroup("Run protocols as processes:");
  const running = program.command("run").description("run one node of a protocol");
  addCommand(running, runStore, setStatus);
  addCommand(running, runCommit, setStatus);
  const asking = program
    .command("ask")
    .description("send a request to a node, and print the reply");
  addCommand(program, statusOf, setStatus);
  addCommand(program, backupRow, setStatus);
  addCommand(program, createRestoreRow(loadModule), setStatus);
  installKv(program, (kv, row) => addCommand(kv, row, setStatus));
  program.commandsGroup("Query tables over several sites:");
  addCommand(program, createQueryRow(loadModule), setStatus);
  program.commandsGroup("Clients of quorum-store and two-phase-commit:");
  addCommand(program, put, setStatus);
  addCommand(program, get, setStatus);
  const accounts = program
    .command("account")
    .description("open and read accounts of a store that runs two-phase-commit");
  addCommand(accounts, openAccount, setStatus);
  addCommand(accounts, balance, setStatus);
  addCommand(program, transfer, setStatus);
  const inDoubt = program
    .command("in-doubt")
    .description("finish the transfers of a coordinator that was replaced");
  addCommand(inDoubt, listInDoubt, setStatus);
  addCommand(inDoubt, resolveInDoubt, setStatus);
  if (argv[0] === "ask" && argv[1] === "two-phase-commit")
    program.hook("preSubcommand", () =>
      asking.error(`error: two-phase-commit has commands of its own. Use ${COMMIT_CLIENTS}.`),
    );
  await installKit({ running, asking, loadModule }, argv, setStatus);
};
