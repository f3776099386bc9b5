// Keeps apart processes of different kinds that have the same id in a part, such as an `api` and a `cron` for each tenant.
//
// The state records which kind holds something under each id. If only one kind uses the part, that follows from the rest of the
// state, and so adds no states.

import type { Client, PartAction, Parts } from "../part.ts";
import { INTERNAL } from "../process-metadata.ts";
import { oneOf, optional } from "../types/domain.ts";
import { mapOf, record } from "../types/state.ts";
import { mapValues } from "./process.ts";
import { findClientId, type ProcessScope, type Untyped } from "./process-context.ts";
import { StepError } from "./step-error.ts";

type AnyPart = Parts[string];

/** Names the kinds of process that have an id of the part in common with another kind. */
export const listRivalKinds = (part: AnyPart, processes: readonly Pick<ProcessScope, "name" | "each">[]): string[] => {
  const idsByKind = processes.map((process) =>
    (process.each?.values ?? [undefined]).map((self) => findClientId(process, part, self)).filter((id) => id !== undefined),
  );
  const hasRival = (kind: number): boolean =>
    idsByKind.some((ids, other) => other !== kind && ids.some((id) => idsByKind[kind].includes(id)));
  return processes.filter((_, kind) => hasRival(kind)).map(({ name }) => name);
};

/** Returns a part that rejects a process while another kind holds something under its id. */
export const trackHolders = (name: string, part: AnyPart, kinds: readonly string[]): AnyPart => {
  const { by, isHeldBy, shared } = part;
  if (kinds.length === 0 || by === undefined || isHeldBy === undefined || shared) return part;

  const findRival = (variable: Untyped, client: Client): string | undefined => {
    const holder = variable[INTERNAL].holder[client.id()];
    return holder === null || holder === client.process ? undefined : holder;
  };
  const separate = (variable: Untyped, client: Client): Client => ({
    ...client,
    is: (owner) => client.is(owner) && findRival(variable, client) === undefined,
    id: () => {
      const rival = findRival(variable, client);
      if (rival === undefined) return client.id();
      throw new StepError(
        `${client.process} and ${rival} are both the client ${by.nameOf(client.id())} of ${name}, so each would act on the other's transaction, lease or message. Give them distinct string ids, as in each: oneOf("${rival}1", "${rival}2"), and list all ids in by. If they are one client, give ${name} shared: true.`,
      );
    },
  });
  const updateHolders = (variable: Untyped, client?: Client): void => {
    const { holder } = variable[INTERNAL];
    for (const id of by.values) {
      const claimant = holder[id] ?? (client?.is(id) && kinds.includes(client.process!) ? client.process : null);
      if (claimant !== null) holder[id] = isHeldBy(variable, id) ? claimant : null;
    }
  };

  const init = part.init as Untyped;
  return {
    ...part,
    fields: {
      ...part.fields,
      [INTERNAL]: record({ ...part.fields[INTERNAL]?.fields, holder: mapOf(by, optional(oneOf(...kinds))) }),
    },
    init: { ...init, [INTERNAL]: { ...init[INTERNAL], holder: null } },
    open: (variable, client) => {
      const { reads, writes } = part.open(variable, separate(variable, client));
      const tracked = mapValues(writes as object, (write) => (...args: unknown[]) => {
        const result = write(...args);
        updateHolders(variable, client);
        return result;
      });
      return { reads, writes: tracked };
    },
    actions: mapValues(
      part.actions ?? {},
      (action: PartAction<any>): PartAction<any> => ({
        ...action,
        effect: (variable, args, listRequests) => {
          action.effect(variable, args, listRequests);
          updateHolders(variable);
        },
      }),
    ),
    ...(part.onCrash && {
      onCrash: (variable: Untyped, client: Client) => {
        if (findRival(variable, client) !== undefined) return;
        part.onCrash?.(variable, client);
        updateHolders(variable);
      },
    }),
    ...(part.hasOpenTransaction && {
      hasOpenTransaction: (variable: Untyped, client: Client) => part.hasOpenTransaction!(variable, separate(variable, client)),
    }),
  };
};
