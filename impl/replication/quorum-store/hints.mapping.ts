// What the spec may have done while something happened at a node of the store.
import { type Mapping, unobserved } from "../../../specs/language/index.ts";
import type { ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId, Request } from "../../runtime/core.ts";
import { type Copy, isNewer } from "./copies.ts";
import {
  findAwaitingOperation,
  findDurableCopy,
  findSuccess,
  isSameRequest,
  isVersionChosen,
  listCoordinated,
  type Register,
  type SpecNames,
  type Store,
} from "./plan.mapping.ts";
import type { QuorumStore } from "./protocol.ts";
import type { KeyRequest, Message, StoreRecord } from "./schema.ts";
import type { Operation } from "./state.ts";

type Hints = ReturnType<Mapping<Register, Store, ClusterEvent<QuorumStore>>["actions"]["sync"]>;
type ActionSequence = Extract<Hints, { readonly inOrder: unknown }>["inOrder"];
/** What happens next, in one of some ways. */
type Alternatives = readonly ActionSequence[];

export type DeliveryOracle = (
  request: KeyRequest,
  from: NodeId,
  reply: "Answer" | "Stored",
) => boolean;

/** A node before and after a step. */
interface StepContext {
  readonly isHeard: DeliveryOracle;
  readonly planned: SpecNames;
  readonly key: string;
  readonly node: NodeId;
  readonly before: Store;
  readonly after: Store;
  readonly step: ClusterEvent<QuorumStore>;
}

export const buildHints = (sight: StepContext): Hints => {
  const ways = [...hintWriter(sight), ...hintReplica(sight), ...hintCoordinator(sight)].reduce<
    readonly ActionSequence[]
  >((begun, slot) => begun.flatMap((way) => slot.map((more) => [...way, ...more])), [[]]);
  return ways.map((inOrder) => (inOrder.length === 0 ? "stutter" : { inOrder }));
};

const optional = (way: ActionSequence): Alternatives => [way, []];

// The writer: its version is chosen when the log says so durably; not again when a checkpoint says the same.

const hintWriter = (sight: StepContext): readonly Alternatives[] => {
  const { before, node, planned } = sight;
  const chosen = listNewlyDurable(sight).flatMap((record) =>
    record.type === "Write" && !isVersionChosen(before, node, record)
      ? [planned.operation(record)]
      : [],
  );
  return [...new Set(chosen)].flatMap((op) =>
    op === undefined ? [] : [[[{ action: "clientWritesNext", args: { op } }]]],
  );
};

// The replica: copies become durable one by one, and each reply that leaves tells of the newest by then.

const hintReplica = (sight: StepContext): readonly Alternatives[] => {
  const { before, node, key, planned } = sight;
  const r = planned.replica(node);
  const replies = listSentReplies(sight);
  const answersWith = (isTold: (copy: Copy | null) => boolean) =>
    replies
      .filter(({ copy, isAnswer }) => isAnswer && isTold(copy))
      .map(({ op }) => optional([{ action: "replicaAnswers", args: { op, r } }]));
  const acknowledged = replies.filter(({ isAnswer }) => !isAnswer);

  const durable = findDurableCopy(before, node, key);
  const slots: Alternatives[] = answersWith((copy) => !isNewer(copy, durable));
  let newest = durable;
  const copies = listNewlyDurable(sight).flatMap((record) =>
    record.type === "Copy" && record.key === key ? [record.copy] : [],
  );
  for (const copy of copies) {
    if (!isNewer(copy, newest)) continue;
    newest = copy;
    const late = {
      action: "replicaStoresLate",
      args: { r, m: { ...planned.copy(copy), writer: unobserved } },
    } as const;
    const stores = acknowledged.filter((reply) => reply.copy?.value === copy.value);
    slots.push([
      [late],
      ...stores.map(({ op }): ActionSequence => [{ action: "replicaStores", args: { op, r } }]),
    ]);
    slots.push(...answersWith((told) => told?.value === copy.value));
  }
  return [
    ...slots,
    ...acknowledged.map(({ op }) => optional([{ action: "replicaStores", args: { op, r } }])),
  ];
};

/** The records that a sync, or a crash that keeps them, makes durable. */
const listNewlyDurable = ({ before, after, node }: StepContext): readonly StoreRecord[] => {
  const { lsn, pending } = before.nodes[node].disk;
  return pending.slice(0, after.nodes[node].disk.lsn - lsn);
};

interface SentReply {
  readonly isAnswer: boolean;
  readonly op: ReturnType<SpecNames["writer"]>;
  /** What it tells, or acknowledges. */
  readonly copy: Copy | null;
}

/** Replies to operations of the plan that still wait, those to its own among them. */
const listSentReplies = (sight: StepContext): readonly SentReply[] => {
  const { before, after, node, step } = sight;
  const { core, disk, held } = before.nodes[node];
  if (step.action === "crash") return [];
  const isFree = ({ after: lsn }: { readonly after: number }) => lsn <= after.nodes[node].disk.lsn;
  const sends = [...held, ...step.effects].flatMap((effect) =>
    effect.kind === "send" && isFree(effect) ? [effect] : [],
  );
  const own = (core?.loopback ?? []).filter((one) => isFree(one) && one.after > disk.lsn);
  return [...sends, ...own.map(({ message }) => ({ to: node, message }))].flatMap(
    ({ to, message }) => toSentReply(sight, to, message),
  );
};

const toSentReply = (
  { planned, before, node, isHeard }: StepContext,
  to: NodeId,
  message: Message,
): readonly SentReply[] => {
  if (message.type !== "Answer" && message.type !== "Stored") return [];
  const operation = findAwaitingOperation(before, to, message.op);
  const op = operation && planned.operation(operation);
  if (operation === undefined || op === undefined || !isHeard(operation, node, message.type))
    return [];
  const isAnswer = message.type === "Answer";
  return [{ isAnswer, op, copy: isAnswer ? message.copy : operation.copy }];
};

// The coordinator: what it has done is seen by how its operations have changed. What it heard from itself at once is not seen.

const hintCoordinator = (sight: StepContext): readonly Alternatives[] => {
  const { before, after, node, step } = sight;
  if (step.action === "crash") return [];
  const known = [...listCoordinated(before, node), ...listCoordinated(after, node)];
  const begun = step.action === "request" ? toKeyRequests(step.args) : [];
  const requests = new Map([...known, ...begun].map((one) => [`${one.seq} ${one.session}`, one]));
  return [...requests.values()].flatMap((one) => hintOperation(sight, one));
};

/** Lists of keys are none of the spec's operations. */
export const toKeyRequests = ({
  session,
  seq,
  command,
}: Request<QuorumStore>): readonly KeyRequest[] =>
  command.type === "list" ? [] : [{ session, seq, command }];

const hintOperation = (sight: StepContext, asked: KeyRequest): readonly Alternatives[] => {
  const { planned, before, after, node } = sight;
  const op = planned.operation(asked);
  const was = listCoordinated(before, node).find((one) => isSameRequest(one, asked));
  const is = listCoordinated(after, node).find((one) => isSameRequest(one, asked));
  const isDone =
    is === undefined &&
    findSuccess(before, asked) === undefined &&
    findSuccess(after, asked) !== undefined;
  if (op === undefined || (was === is && !isDone)) return [];

  const r = planned.replica(node);
  const slots: Alternatives[] = [];
  const isChosenBefore = isVersionChosen(before, node, asked);
  if (was === undefined && !isChosenBefore)
    slots.push([[{ action: chooseAskAction(sight, asked), args: { op } }]]);
  if (was?.phase !== "storing" && !isChosenBefore) {
    slots.push(optional([{ action: "replicaAnswers", args: { op, r } }]));
    if (isDone) slots.push([hintImmediateReturn(planned, op, asked)]);
    else if (is?.phase === "storing" && asked.command.type === "get")
      slots.push([hintWriteBack(planned, op, is)]);
  } else {
    slots.push(optional([{ action: "replicaStores", args: { op, r } }]));
    if (isDone) slots.push([[{ action: "clientIsAcknowledged", args: { op } }]]);
  }
  return slots;
};

type Op = NonNullable<ReturnType<SpecNames["operation"]>>;

/** A client that has asked before has lost what it was answered. */
const chooseAskAction = ({ before }: StepContext, asked: KeyRequest) =>
  before.requests.some((one) => isSameRequest(one, asked))
    ? ("clientAsksAgain" as const)
    : ("clientAsks" as const);

/** Of a reader that stores, those that answered with the copy hold it, and have nothing to do. */
const hintWriteBack = (planned: SpecNames, op: Op, { stored }: Operation): ActionSequence => [
  { action: "clientWritesBack", args: { op } },
  ...stored.map(
    (node) => ({ action: "replicaStores", args: { op, r: planned.replica(node) } }) as const,
  ),
];

/** Done without a message to be stored: W replicas hold what a reader returns, as some of their answers say. */
const hintImmediateReturn = (
  planned: SpecNames,
  op: Op,
  { command }: KeyRequest,
): ActionSequence => {
  if (command.type === "get" && !planned.writesBack)
    return [{ action: "clientReturns", args: { op } }];
  const stores = Array.from(
    { length: planned.write },
    () => ({ action: "replicaStores", args: { op, r: unobserved } }) as const,
  );
  const first = command.type === "put" ? "clientWritesNext" : "clientWritesBack";
  return [
    { action: first, args: { op } },
    ...stores,
    { action: "clientIsAcknowledged", args: { op } },
  ];
};
