// Connects a store to an external resource manager, such as a database that can prepare. The
// protocol core is synchronous, so an adapter sits around it. The adapter delays each Prepare until
// the resource manager has prepared, and each Ack until it has applied the decision.
import { setTimeout as sleep } from "node:timers/promises";
import { createLiveCore } from "../../kit/create-core.ts";
import { mutate } from "../../kit/protocol.ts";
import type { Core, Effect, Lsn, NodeId } from "../../runtime/core.ts";
import type { NodeEvent } from "../../runtime/server/node-event.ts";
import { replaceableStore } from "./commit.ts";
import { isFencedOff } from "./coordinator-replacement.ts";
import type { KitTwoPhaseCommit } from "./node.ts";
import { type ParticipantNode, termField } from "./node.ts";
import { onPrepare } from "./participant.ts";
import { type CommitRules, commitRules } from "./rules.ts";
import type { Message } from "./schema.ts";
import type { Participant } from "./state.ts";
import { endedBefore, votesKnownSince } from "./state.ts";
import {
  isBefore,
  latest,
  parseKey,
  type TransactionId,
  type TransactionKey,
  toKey,
} from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

type MaybeAsync = void | Promise<void>;

/**
 * An external system that takes part in two-phase commit, such as a database.
 *
 * Transaction names are never reused. The methods must be idempotent: after a crash, each may be
 * called again for the same transaction, and `abort` may be called for one that is not prepared.
 */
export interface ResourceManager {
  /**
   * Makes the work durable but not yet visible, so that it can be committed whatever happens later.
   * Throw to vote no.
   */
  prepare(transaction: string, work: string): MaybeAsync;
  /** Makes the prepared work visible. */
  commit(transaction: string): MaybeAsync;
  /** Discards the prepared work, if there is any. */
  abort(transaction: string): MaybeAsync;
  /** Lists the transactions that are prepared, and neither committed nor aborted. */
  recover(): readonly string[] | Promise<readonly string[]>;
}

export interface ResourceAdapter {
  readonly core: Core<KitTwoPhaseCommit>;
  /** Intercepts messages on their way from the network to the core. */
  between(deliver: Deliver): Deliver;
  /** Watches the node's steps for decisions to pass on to the resource manager. */
  event(event: NodeEvent<KitTwoPhaseCommit>): void;
  /** Finishes the transactions that a crash interrupted. Incoming messages wait until then. */
  begin(booted: KitTwoPhaseCommit["state"]): Promise<void>;
  /** Resolves once no call to the resource manager is in progress. */
  end(): Promise<void>;
}

type Deliver = (from: NodeId, message: Message) => void;
type Prepare = Extract<Message, { type: "Prepare" }>;

/** The delay before a failed commit or abort is retried. */
const RETRY_MS = 1_000;

const rulesWithWork: CommitRules = { ...commitRules, takesWork: (work) => work !== null };
const storeWithWork = mutate(replaceableStore, {
  receive: {
    Prepare: (node, prepare, from) =>
      onPrepare(node as ParticipantNode, from, prepare, rulesWithWork),
  },
});

export const createResourceAdapter = (
  manager: ResourceManager,
  coordinator: NodeId,
  log: (line: string) => void,
): ResourceAdapter => {
  const inner = createLiveCore(storeWithWork) as unknown as Core<KitTwoPhaseCommit>;
  /** Transactions that the resource manager may have prepared, and has not finished. */
  const unfinished = new Set<TransactionKey>();
  const preparing = new Set<TransactionKey>();
  const finishing = new Set<TransactionKey>();
  const inProgress = new Set<Promise<void>>();
  /**
   * Decisions that wait until they are durable. If the store lost one in a crash, a replacement
   * coordinator could give it the opposite decision.
   */
  const awaitingLog: {
    readonly tx: TransactionId;
    readonly decision: Decision;
    readonly at: Lsn;
  }[] = [];
  let state: Participant | undefined;
  let deliver: Deliver = () => undefined;
  let markRecovered: () => void = () => undefined;
  let isStopping = false;
  const recovered = new Promise<void>((resolve) => {
    markRecovered = resolve;
  });

  const work = (task: Promise<void>): void => {
    inProgress.add(task);
    void task.finally(() => inProgress.delete(task));
  };

  const finish = async (tx: TransactionId, decision: Decision): Promise<void> => {
    const key = toKey(tx);
    if (finishing.has(key)) return;
    finishing.add(key);
    while (!(await tryApply(key, decision))) if (isStopping) return;
    finishing.delete(key);
    unfinished.delete(key);
    // Deliver the decision again. This time the core's Ack is let through.
    deliver(coordinator, { type: "Decision", tx, decision, ...(state && termField({ state })) });
  };

  const tryApply = async (key: TransactionKey, decision: Decision): Promise<boolean> => {
    try {
      await manager[decision](key);
      return true;
    } catch (error) {
      log(`the resource manager failed to ${decision} ${key}: ${formatError(error)}; retrying`);
      if (!isStopping) await sleep(RETRY_MS);
      return false;
    }
  };

  const prepare = async (from: NodeId, message: Prepare, text: string): Promise<void> => {
    const key = toKey(message.tx);
    preparing.add(key);
    let { operations } = message;
    try {
      await manager.prepare(key, text);
    } catch (error) {
      log(`the resource manager failed to prepare ${key}: ${formatError(error)}`);
      operations = [{ work: null }];
    }
    preparing.delete(key);
    unfinished.add(key);
    if (isStopping) return;
    deliver(from, { ...message, operations });
    // The store may have voted no because of its accounts, or the coordinator may have aborted.
    if (state?.transactions[key]?.state !== "prepared" && unfinished.has(key))
      await finish(message.tx, "abort");
  };

  const receive = (from: NodeId, message: Message): void => {
    if (message.type !== "Prepare" || from !== coordinator) return deliver(from, message);
    const workOperation = message.operations.find((operation) => "work" in operation);
    const key = toKey(message.tx);
    const isOld =
      state === undefined ||
      key in state.transactions ||
      isBefore(message.tx, latest(state.low, votesKnownSince(state))) ||
      isFencedOff(state, message);
    if (workOperation === undefined || workOperation.work === null || isOld)
      return deliver(from, message);
    if (!preparing.has(key)) work(prepare(from, message, workOperation.work));
  };

  const isPrematureAck = (effect: Effect<KitTwoPhaseCommit>): boolean =>
    effect.kind === "send" &&
    effect.message.type === "Ack" &&
    unfinished.has(toKey(effect.message.tx));

  return {
    core: {
      ...inner,
      step: (before, input) => {
        const { state, effects } = inner.step(before, input);
        return { state, effects: effects.filter((effect) => !isPrematureAck(effect)) };
      },
    },
    between: (deliverToCore) => {
      deliver = deliverToCore;
      return (from, message) => void recovered.then(() => !isStopping && receive(from, message));
    },
    event: (event) => {
      if (event.kind !== "step") return;
      state = event.state.state as Participant;
      for (const record of event.effects.flatMap((effect) =>
        effect.kind === "append" ? effect.records : [],
      ))
        if (record.type === "carriedOut" && unfinished.has(toKey(record.tx)))
          awaitingLog.push({ ...record, at: event.state.lsn });
      while (awaitingLog.length > 0 && awaitingLog[0].at <= event.state.durable) {
        const [{ tx, decision }] = awaitingLog.splice(0, 1);
        if (!isStopping && unfinished.has(toKey(tx))) work(finish(tx, decision));
      }
    },
    begin: async (booted) => {
      for (const name of await manager.recover()) {
        const key = name as TransactionKey;
        const store = booted.state as Participant;
        const entry = store.transactions[key];
        if (
          entry === undefined &&
          isBefore(parseKey(name), votesKnownSince(store)) &&
          !isBefore(parseKey(name), endedBefore(store))
        )
          throw new RangeError(
            `resource: the outcome of ${name} is unknown, because recover() did not list it when the store was replaced; ` +
              "commit or abort it in the resource manager, then restart the store",
          );
        unfinished.add(key);
        // Without an entry the store never voted yes, so it is safe to abort.
        if (entry?.state !== "prepared")
          await finish(parseKey(name), entry?.state === "committed" ? "commit" : "abort");
      }
      markRecovered();
    },
    end: async () => {
      isStopping = true;
      await Promise.all(inProgress);
    },
  };
};

/**
 * Lists the transactions in which a replacement store starts in doubt. Names that are not
 * transaction ids are skipped, because they must not reach the log.
 */
export const recoverPrepared = async (
  manager: ResourceManager,
): Promise<readonly TransactionId[]> =>
  (await manager.recover())
    .filter((name) => /^[1-9]\d{0,14}\.[1-9]\d{0,14}$/.test(name))
    .map(parseKey);

const formatError = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
