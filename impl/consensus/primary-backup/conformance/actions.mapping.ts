// Names the actions of specs/consensus/primary-backup/primary-backup-on-disk.ts that each step of a node stands
// for. compare.mapping.ts then checks the result, so a mistake here cannot make a wrong run pass.
import type { primaryBackupOnDisk } from "../../../../specs/consensus/primary-backup/primary-backup-on-disk.ts";
import type { Hint, Id } from "../../../../specs/language/index.ts";
import type { ActionsOf } from "../../../../specs/language/instance.ts";
import {
  isResult,
  mapDurableActions,
  type NodeStep,
} from "../../../kit/conformance/durable-actions.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Translator } from "../../conformance/translator.mapping.ts";
import { type createPrimaryBackupSchema, getViewServerState, type ServerState } from "../schema.ts";
import type { View, ViewServerState } from "../view-server.ts";

export type Spec = ReturnType<typeof primaryBackupOnDisk>;
export type ProtocolSchema = ReturnType<typeof createPrimaryBackupSchema>;
export type Types = RuntimeTypes<ProtocolSchema, ServerState>;
type Action = Extract<Hint<ActionsOf<Spec>>, { action: unknown }>;
type Step = NodeStep<Types, Action>;
type Names = Translator<Id<"server">>;

const listServers = ({ primary, backup }: View): string[] =>
  [primary, backup].filter((id) => id !== null);

/** The view server acts when the first of its replicas applies a command. */
const createViewServerMapper = (names: Names) => {
  let latest: ViewServerState = {
    view: { number: 0, primary: null, backup: null },
    isAcknowledged: false,
    holders: [],
  };
  /** The latest view whose primary has been ready to acknowledge it. */
  let lastReady = 0;

  return ({ after: { state }, take }: Step): void => {
    const replica = getViewServerState(state);
    if (replica.view.number > latest.view.number) {
      // One step can apply an acknowledgement and the next change. Only `holders` shows the first.
      const { view, isAcknowledged } = latest;
      const isHeldByView = replica.holders.join() === listServers(view).join();
      if (view.number > 0 && !isAcknowledged && isHeldByView && lastReady >= view.number)
        take({ action: "acknowledgeView", args: { v: view.number } });
      const [primary, backup = null] = listServers(replica.view).map((id) => names.idOf(id));
      take({ action: "changeView", args: { primary, backup } });
      latest = { ...replica, isAcknowledged: false };
    }
    const v = replica.view.number;
    if (v === latest.view.number && replica.isAcknowledged && !latest.isAcknowledged) {
      take({ action: "acknowledgeView", args: { v } });
      latest = replica;
    }
    // This comes last, because being ready in a new view says nothing about the one it replaced.
    if (state.isReady) lastReady = Math.max(lastReady, state.view.number);
  };
};

/** A primary with a backup forwards at once, because its view has long been on its disk. */
const mapForwarding = (names: Names, { node, before, after, take }: Step): void => {
  const { view, next, forwarded } = after.state;
  if (view.backup === null || view.number !== before.state.view.number) return;
  for (let at = before.state.next; at < next; at++) {
    const op = names.entries.numberOf(forwarded[at] ?? {});
    take({ action: "forward", args: { p: names.idOf(node), op } });
  }
};

const isAnswer = (effect: Step["event"]["effects"][number]): boolean =>
  isResult(effect) || (effect.kind === "send" && effect.message.type === "Answer");

const mapWrites = (names: Names, step: Step): void => {
  const { node, event, before, records, takeWhenDurable } = step;
  const p = names.idOf(node);
  // A node that passes a primary's answer on to its client takes no step of the spec.
  const isRelay = event.action === "deliver" && event.args.message.type === "Answer";
  let { view } = before.state;
  let lsn = before.lsn;

  const mapRecord = (record: Types["record"]): void => {
    if (record.type === "View" || record.type === "State") {
      view = record.view;
      const action = record.type === "View" ? "enterView" : "installState";
      takeWhenDurable({ action, args: { p, v: view.number } }, lsn);
    } else if (record.type === "Operation") {
      const args = { p, op: names.entries.numberOf(record) };
      if (view.backup === null) takeWhenDurable({ action: "forward", args }, lsn);
      takeWhenDurable({ action: view.primary === node ? "execute" : "accept", args }, lsn);
    }
  };

  // An answer waits only for the records that were appended before it.
  for (const effect of event.effects) {
    if (isAnswer(effect) && !isRelay) takeWhenDurable({ action: "answer", args: { p } }, lsn);
    if (effect.kind !== "append") continue;
    for (const entry of records.filter((one) => one.lsn > lsn)) {
      if (entry.lsn >= effect.lsn + effect.records.length) break;
      lsn = entry.lsn;
      if (!entry.isCheckpoint) mapRecord(entry.record);
    }
  }
};

/** Creates the `actions` of the mapping for one run. */
export const mapActions = (names: Names) => {
  const mapViewServer = createViewServerMapper(names);
  return mapDurableActions<Types, Action>(
    (step) => {
      mapViewServer(step);
      mapForwarding(names, step);
      mapWrites(names, step);
    },
    (node) => ({ action: "restart", args: { p: names.idOf(node) } }),
  );
};
