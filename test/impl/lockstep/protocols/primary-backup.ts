import { createPrimaryBackupPlan } from "../../../../impl/consensus/primary-backup/conformance/primary-backup-plan.mapping.ts";
import { executeUpTo } from "../../../../impl/consensus/primary-backup/operations.ts";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import type { ServerNode, ServerState } from "../../../../impl/consensus/primary-backup/schema.ts";
import { requestKey } from "../../../../impl/kit/log/sessions.ts";
import { mutate, type ProtocolMutation, type RequestId } from "../../../../impl/kit/protocol.ts";
import type { Tagged } from "../../../../impl/kit/schema.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { LockstepCase } from "../runs.ts";
import { keepSupervisedSetup, seedSupervisedBugs } from "./supervised-bugs.ts";

const protocol = primaryBackup(keyValue);
const { receive } = protocol;
const withBug = (bug: ProtocolMutation<typeof protocol.schema, ServerState>) =>
  createPrimaryBackupPlan(mutate(protocol, bug));

export const primaryBackupCase: LockstepCase = {
  plan: createPrimaryBackupPlan(),
  spec: "primary-backup-on-disk",
  sources: "consensus/primary-backup/*.ts",
  bugs: {
    "a backup acknowledges an operation before it is on disk": withBug({ early: ["Accepted"] }),
    "a primary answers before the operation is on its disk": withBug({ early: ["Answer"] }),
    "a primary does not wait for its backup": withBug({
      receive: {
        Ask: (node, message, from) => {
          receive.Ask(node, message, from);
          executeUpTo(node as unknown as ServerNode, node.state.next - 1);
        },
      },
    }),
    "a primary serves before its backup has the state": withBug({
      expire: {
        watch: (node, timer) => {
          const { state, self } = node;
          if (state.view.primary === self && !state.isRestarted) state.isReady = true;
          protocol.expire.watch(node, timer);
        },
      },
    }),
    "a backup accepts what a deposed primary forwards": withBug({
      receive: {
        Forward: (node, message, from) => {
          if (message.number === node.state.view.number) receive.Forward(node, message, from);
          else node.send(from, { type: "Accepted", number: message.number, at: message.at });
        },
      },
    }),
    "a restarted primary continues in its view": withBug({
      start: (node) => {
        protocol.start?.(node);
        node.state.isRestarted = false;
      },
    }),
    "a new backup takes the view without the state": withBug({
      receive: {
        State: (node, message, from) => {
          const { done, machine, answered } = node.state;
          receive.State(node, { ...message, snapshot: { done, machine, answered } }, from);
        },
      },
    }),
    "a duplicate of the state transfer undoes later operations": withBug({
      receive: {
        State: (node, message, from) => {
          const { view, snapshot } = message;
          if ((view as ServerState["view"]).number === node.state.view.number)
            node.append({ type: "State", view, snapshot });
          receive.State(node, message, from);
        },
      },
    }),
    "a state transfer loses the sessions": withBug({
      receive: {
        State: (node, message, from) =>
          receive.State(
            node,
            { ...message, snapshot: { ...(message.snapshot as object), answered: {} } },
            from,
          ),
      },
    }),
    "a retry with a later time replaces a command that was forwarded": keepSupervisedSetup(
      withBug({
        receive: {
          Ask: (node, message, from) => {
            receive.Ask(node, message, from);
            const { forwarded, numbers } = node.state;
            const at = numbers[requestKey(message.request as RequestId)];
            if (at in forwarded)
              forwarded[at] = { ...forwarded[at], command: message.command as Tagged };
          },
        },
      }),
    ),
    ...seedSupervisedBugs(createPrimaryBackupPlan, protocol, [
      "a part of a snapshot loses its last result",
    ]),
  },
};
