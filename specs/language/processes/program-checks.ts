// Lists the mistakes that make runs of a program disappear, so that the checker can look for them.
import type { Parts } from "../part.ts";
import { AT, DONE, type ForbiddenState, type ProgramChecks } from "../process-metadata.ts";
import { listRivalKinds } from "./part-holders.ts";
import type { CompiledProcess } from "./process.ts";
import { canBeUnset, createClient, getFrame, listClients, type Untyped } from "./process-context.ts";

export const listProgramChecks = (parts: Parts, processes: readonly CompiledProcess[]): ProgramChecks => ({
  forbidden: Object.keys(parts).flatMap((part) => forbidOpenTransactions(parts, part, processes)),
  clocks: Object.entries(parts).flatMap(([part, { deadlines }]) => (deadlines === undefined ? [] : [{ part, deadlines }])),
  assumptions: [...processes.flatMap(describeClearedLocals), ...describeSharedClients(parts, processes)],
});

const forbidOpenTransactions = (parts: Parts, part: string, processes: readonly CompiledProcess[]): ForbiddenState[] => {
  const { hasOpenTransaction, shared } = parts[part];
  if (hasOpenTransaction === undefined) return [];
  const clients = listClients(
    processes.map(({ scope }) => scope),
    part,
  );
  const isDone = (state: Untyped, { process, args }: (typeof clients)[number]): boolean =>
    getFrame(process, state, args)[AT] === DONE;
  return processes.flatMap(({ scope, ends }) => {
    const own = clients.filter(({ process }) => process === scope);
    if (!ends || own.length === 0) return [];
    return {
      name: `${scope.name} leaves ${part} open`,
      message: `${scope.name} has ended with an open transaction, so its locks in ${part} are never released and its writes are lost. Call me.${part}.commit() or me.${part}.rollback() on every path.`,
      holds: (state: Untyped) =>
        own.some(
          (client) =>
            (shared ? clients.filter(({ id }) => id === client.id) : [client]).every((user) => isDone(state, user)) &&
            hasOpenTransaction(state[part], createClient(scope, part, client.args)),
        ),
    };
  });
};

/** Reading any other local after it was cleared is an error, so only these can lose a value silently, unless `resetAt` asks for it. */
const describeClearedLocals = ({ scope: { name, locals, initial, resetAt }, ends }: CompiledProcess): string[] => {
  const cleared = Object.keys(locals).filter(
    (local) => !Object.hasOwn(initial, local) && !Object.hasOwn(resetAt, local) && !canBeUnset(locals[local]),
  );
  if (ends || cleared.length === 0) return [];
  return [
    `${name} resets ${cleared.join(", ")} each time its loop starts again; to keep a local's value, give it an initial value in the process's init`,
  ];
};

/** Without `isHeldBy`, a part cannot tell apart the kinds of process that have the same id. */
const describeSharedClients = (parts: Parts, processes: readonly CompiledProcess[]): string[] =>
  Object.entries(parts).flatMap(([name, part]) => {
    const kinds = listRivalKinds(
      part,
      processes.map(({ scope }) => scope),
    );
    if (kinds.length === 0 || part.shared || part.isHeldBy !== undefined) return [];
    return [`${kinds.join(" and ")} with the same id are one client of ${name}`];
  });
