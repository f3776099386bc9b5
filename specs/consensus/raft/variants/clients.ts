/**
 * Raft as its clients see it: it refines replicated-log.ts, as raft-disk.ts does. With `requests`, clients submit commands and
 * get acknowledgements, and the log must hold only what they asked for, once, and in real-time order.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, sections 2.1 and 6.3.
 * Simplified: A leader ignores a retry of a command that its log has. Real code may instead log it again, and skip it when it
 *             is applied. Reads are no part of the refinement: `readsLinearizable` in reads.ts checks them.
 */
import { type Id, ids, type Read, spec, when } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { clientsOf, isSubmitted } from "../../log-clients.ts";
import { refinesLog, serveRequests } from "../../log-refinement.ts";
import type { PlainRaft, ServerId } from "../raft.ts";
import { type Raft, restrict } from "./extend.ts";

export interface Clients {
  /** Also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
  /** Clients submit the `values` commands, and the refinement includes their requests. It turns `refines` on. */
  readonly requests?: boolean;
}

export const withClients = (raft: Raft, { terms, entries, values = 1, requests = false }: PlainRaft & Clients) => {
  const Server = raft.state.server.keys;
  const Value = ids("value", values);
  const { clientRequest } = raft.actions;

  const toCommand = (value: Id<"value">) => Value.values.indexOf(value);
  /** The abstract log holds numbers. Entries of different terms get different ones, so replacing an entry never goes unseen. */
  const toNumber = ({ term, value }: { term: number; value: Id<"value"> }) => (term - 1) * values + toCommand(value);
  const appliedBy = (s: Read<Raft["state"]>, i: ServerId) => s.server[i].log.slice(0, s.server[i].commitIndex);

  const variant = spec({
    name: "raft",
    state: raft.state,
    symmetric: [Server],
    init: initOf(raft),

    actions: {
      ...raft.actions,
      clientRequest: requests
        ? restrict(
            clientRequest,
            // A client may retry with any leader.
            (s, { i, value }) =>
              isSubmitted(clientsOf(s), toCommand(value)) && s.server[i].log.every((entry) => entry.value !== value),
          )
        : clientRequest,
    },

    invariants: {
      /** Every command in any server's log is one that a client has submitted. */
      validity: when(requests, (s) =>
        Server.every((i) => s.server[i].log.every(({ value }) => isSubmitted(clientsOf(s), toCommand(value)))),
      ),
    },

    refines: {
      replicatedLog: refinesLog(true, Server, { entries, commands: terms * values }, (s) => ({
        log: s.history.committed.map(toNumber),
        applied: (i) => appliedBy(s, i).map(toNumber),
      })),
    },
  });

  return serveRequests(requests, variantOf(raft, variant), {
    commands: values,
    guards: {},
    isCommitted: (s, command) => Server.some((i) => appliedBy(s, i).some(({ value }) => toCommand(value) === command)),
  });
};
