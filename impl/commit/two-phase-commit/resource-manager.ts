// A store whose data is in hands of its own: a database, or whatever else can prepare. The core says when to commit and when to abort,
// and hears of nothing before the resource manager has done its part.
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
 * Transactions have names that never come again. After a crash each method may be called again for the same one, and `abort` for one that
 * is not prepared: then there is nothing to do.
 */
export interface ResourceManager {
  /** When it is done, the work is on disk, hidden, and can be committed whatever happens. Throws to refuse. */
  prepare(transaction: string, work: string): MaybeAsync;
  commit(transaction: string): MaybeAsync;
  abort(transaction: string): MaybeAsync;
  /** Transactions that are prepared, and neither committed nor aborted. */
  recover(): readonly string[] | Promise<readonly string[]>;
}

export interface ResourceAdapter {
  readonly core: Core<KitTwoPhaseCommit>;
  /** Between the network and the core. */
  between(hand: Deliver): Deliver;
  event(event: NodeEvent<KitTwoPhaseCommit>): void;
  /** Finishes what a crash has cut off. What others say waits until then. */
  begin(booted: KitTwoPhaseCommit["state"]): Promise<void>;
  /** Done when nothing is asked of the resource manager any more. */
  end(): Promise<void>;
}

type Deliver = (from: NodeId, message: Message) => void;
type Prepare = Extract<Message, { type: "Prepare" }>;

/** Milliseconds after which a commit or an abort that has failed is tried again. */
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
  /** What the resource manager may have prepared and has not finished. */
  const held = new Set<TransactionKey>();
  const preparing = new Set<TransactionKey>();
  const finishing = new Set<TransactionKey>();
  const working = new Set<Promise<void>>();
  /** Outcomes that wait for the log. A store that forgot one in a crash could be given the other by a new coordinator. */
  const due: { readonly tx: TransactionId; readonly decision: Decision; readonly at: Lsn }[] = [];
  let state: Participant | undefined;
  let hand: Deliver = () => undefined;
  let open: () => void = () => undefined;
  let isEnded = false;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });

  const work = (doing: Promise<void>): void => {
    working.add(doing);
    void doing.finally(() => working.delete(doing));
  };

  const finish = async (tx: TransactionId, decision: Decision): Promise<void> => {
    const key = toKey(tx);
    if (finishing.has(key)) return;
    finishing.add(key);
    while (!(await isDone(key, decision))) if (isEnded) return;
    finishing.delete(key);
    held.delete(key);
    // Now it is acknowledged.
    hand(coordinator, { type: "Decision", tx, decision, ...(state && termField({ state })) });
  };

  const isDone = async (key: TransactionKey, decision: Decision): Promise<boolean> => {
    try {
      await manager[decision](key);
      return true;
    } catch (error) {
      log(
        `the resource manager cannot ${decision} ${key}: ${formatError(error)}; it is asked again`,
      );
      if (!isEnded) await sleep(RETRY_MS);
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
      log(`the resource manager refuses ${key}: ${formatError(error)}`);
      operations = [{ work: null }];
    }
    preparing.delete(key);
    held.add(key);
    if (isEnded) return;
    hand(from, { ...message, operations });
    // Its accounts may have refused, or the coordinator has given up meanwhile.
    if (state?.transactions[key]?.state !== "prepared" && held.has(key))
      await finish(message.tx, "abort");
  };

  const hear = (from: NodeId, message: Message): void => {
    if (message.type !== "Prepare" || from !== coordinator) return hand(from, message);
    const found = message.operations.find((operation) => "work" in operation);
    const key = toKey(message.tx);
    const isOld =
      state === undefined ||
      key in state.transactions ||
      isBefore(message.tx, latest(state.low, votesKnownSince(state))) ||
      isFencedOff(state, message);
    if (found === undefined || found.work === null || isOld) return hand(from, message);
    if (!preparing.has(key)) work(prepare(from, message, found.work));
  };

  const isEarly = (effect: Effect<KitTwoPhaseCommit>): boolean =>
    effect.kind === "send" && effect.message.type === "Ack" && held.has(toKey(effect.message.tx));

  return {
    core: {
      ...inner,
      step: (before, input) => {
        const { state, effects } = inner.step(before, input);
        return { state, effects: effects.filter((effect) => !isEarly(effect)) };
      },
    },
    between: (given) => {
      hand = given;
      return (from, message) => void opened.then(() => !isEnded && hear(from, message));
    },
    event: (event) => {
      if (event.kind !== "step") return;
      state = event.state.state as Participant;
      for (const record of event.effects.flatMap((effect) =>
        effect.kind === "append" ? effect.records : [],
      ))
        if (record.type === "carriedOut" && held.has(toKey(record.tx)))
          due.push({ ...record, at: event.state.lsn });
      while (due.length > 0 && due[0].at <= event.state.durable) {
        const [{ tx, decision }] = due.splice(0, 1);
        if (!isEnded && held.has(toKey(tx))) work(finish(tx, decision));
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
            `resource: the outcome of ${name} is not known, since recover did not name it when the store was replaced; ` +
              "commit or abort it in the resource manager, and start again",
          );
        held.add(key);
        // What it has no record of it has not voted for.
        if (entry?.state !== "prepared")
          await finish(parseKey(name), entry?.state === "committed" ? "commit" : "abort");
      }
      open();
    },
    end: async () => {
      isEnded = true;
      await Promise.all(working);
    },
  };
};

/** What a store that replaces a lost one is in doubt of. Any other name is of no transaction, and must not get into the log. */
export const recoverPrepared = async (
  manager: ResourceManager,
): Promise<readonly TransactionId[]> =>
  (await manager.recover())
    .filter((name) => /^[1-9]\d{0,14}\.[1-9]\d{0,14}$/.test(name))
    .map(parseKey);

const formatError = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
