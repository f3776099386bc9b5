import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { createQuorumStorePlan } from "../../../../impl/replication/quorum-store/conformance/quorum-store-plan.mapping.ts";
import { getStored, isNewer } from "../../../../impl/replication/quorum-store/copies.ts";
import { finishOperation } from "../../../../impl/replication/quorum-store/operations.ts";
import type { Replica } from "../../../../impl/replication/quorum-store/state.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import { listBugsFoundBy } from "../../kit/seeded-rules.ts";
import { bugs, withRules } from "../../replication/quorum-store/bugs.ts";
import type { LockstepCase } from "../runs.ts";

const { apply, receive } = store;
const serve = store.serve as Extract<typeof store.serve, (...args: never) => unknown>;
const withBug = (bug: ProtocolMutation<typeof store.schema, Replica>) =>
  createQuorumStorePlan(mutate(store, bug));

export const quorumStoreCase: LockstepCase = {
  plan: createQuorumStorePlan(),
  spec: "quorum-cas",
  sources: "replication/quorum-store/*.ts",
  // No node keeps the owner of every version. In the spec, an operation stays running after its
  // coordinator has crashed or has answered "unknown".
  specOnlyFields: ["owners", "operation[].phase"],
  bugs: {
    ...Object.fromEntries(
      listBugsFoundBy("lockstep", bugs).map(([description, rules]) => [
        description,
        createQuorumStorePlan(withRules(rules)),
      ]),
    ),
    "a write waits for at most a majority, although it asks for more": withBug({
      serve: (...[node, command, request]: Parameters<typeof serve>) => {
        if (command.type !== "put" || command.w === undefined) return serve(node, command, request);
        const majority = Math.floor(node.config.nodes.length / 2) + 1;
        serve(node, { ...command, w: Math.min(command.w, majority) }, request);
      },
    }),
    "a request's w is ignored": withBug({
      serve: (...[node, command, request]: Parameters<typeof serve>) =>
        serve(node, "w" in command ? { ...command, w: node.config.write } : command, request),
    }),
    "a write with a small w ignores that a compare-and-set uses its key": withBug({
      receive: {
        Answer: (node, message, from) => {
          receive.Answer(node, message, from);
          const operation = node.state.operations[message.op.number];
          if (operation?.command.type === "put" && operation.command.w !== undefined)
            Object.assign(operation, { w: operation.command.w });
        },
      },
    }),
    "a write that a compare-and-set may miss does not say so": withBug({
      receive: {
        Stored: (node, message, from) => {
          const operation = node.state.operations[message.op.number];
          const isLast =
            operation?.stored.length === operation?.w - 1 && !operation.stored.includes(from);
          if (!isLast || operation.command.type !== "put" || !operation.copy)
            return receive.Stored(node, message, from);
          finishOperation(node as never, operation, {
            type: "written",
            version: operation.copy.version,
          });
        },
      },
    }),
    "a claim asks only a majority, although the nodes' quorums are smaller": withBug({
      serve: (...[node, command, request]: Parameters<typeof serve>) => {
        serve(node, command, request);
        const operation = node.state.operations[node.state.begun];
        if (!operation?.claim || operation.command !== command) return;
        const { r = node.config.read, w = node.config.write } = operation.command;
        const quorum = Math.max(Math.floor(node.config.nodes.length / 2) + 1, r, w);
        Object.assign(operation, { r: quorum, w: quorum });
      },
    }),
    "a listing includes deleted keys": withBug({
      receive: {
        Versions: (node, message, from) => {
          const versions = message.versions.map(({ key, version }) => ({ key, version }));
          receive.Versions(node, { ...message, versions }, from);
        },
      },
    }),
    "a failed compare-and-set is reported as written": withBug({
      receive: {
        Stored: (node, message, from) => {
          const operation = node.state.operations[message.op.number];
          const isLast =
            operation?.stored.length === operation?.w - 1 && !operation.stored.includes(from);
          if (isLast && operation.changes === false) Object.assign(operation, { changes: true });
          receive.Stored(node, message, from);
        },
      },
    }),
    "a compare-and-set that was outbid compares again, although it has won": withBug({
      receive: {
        Answer: (node, message, from) => {
          const operation = node.state.operations[message.op.number];
          if (operation?.sent) Object.assign(operation, { sent: [] });
          receive.Answer(node, message, from);
        },
      },
    }),
    "a replica acknowledges a claim whose lineage it has not recorded": withBug({
      receive: {
        Store: (node, message, from) => {
          const { lineage: _, ...copy } = message.copy;
          const isOld = isNewer(getStored(node.state.copies, message.key)?.copy ?? null, copy);
          receive.Store(node, isOld ? { ...message, copy } : message, from);
        },
      },
    }),
    "a restart forgets the versions of recent writes": withBug({
      apply: { Write: (state, record, at) => at !== undefined && apply.Write(state, record, at) },
    }),
  },
};
