// Computes the hints for `register.mapping.ts`: the sequences of spec actions that one step of a
// node may correspond to. Each role of the node adds slots, and a hint picks one alternative from
// each slot.
import { type Mapping, unobserved } from "../../../../specs/language/index.ts";
import type { ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId, Request } from "../../../runtime/core.ts";
import { type Copy, isNewer } from "../copies.ts";
import type { QuorumStore } from "../protocol.ts";
import type { KeyRequest, Message, StoreRecord } from "../schema.ts";
import type { Operation } from "../state.ts";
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
} from "./register-clients.mapping.ts";

type Hints = ReturnType<Mapping<Register, Store, ClusterEvent<QuorumStore>>["actions"]["sync"]>;
type ActionSequence = Extract<Hints, { readonly inOrder: unknown }>["inOrder"];
/** One slot of a hint: any one of these sequences happens next. */
type Alternatives = readonly ActionSequence[];

/** Whether the coordinator of `request` will ever receive this reply. */
export type DeliveryOracle = (
  request: KeyRequest,
  from: NodeId,
  reply: "Answer" | "Stored",
) => boolean;

/** One step of a node, with the cluster before and after it. */
interface StepContext {
  readonly isHeard: DeliveryOracle;
  readonly planned: SpecNames;
  readonly key: string;
  readonly node: NodeId;
  readonly before: Store;
  readonly after: Store;
  readonly step: ClusterEvent<QuorumStore>;
}

export const buildHints = (context: StepContext): Hints => {
  const sequences = [
    ...hintWriter(context),
    ...hintReplica(context),
    ...hintCoordinator(context),
  ].reduce<readonly ActionSequence[]>(
    (started, slot) =>
      started.flatMap((sequence) => slot.map((suffix) => [...sequence, ...suffix])),
    [[]],
  );
  return sequences.map((inOrder) => (inOrder.length === 0 ? "stutter" : { inOrder }));
};

const optional = (sequence: ActionSequence): Alternatives => [sequence, []];

// The writer. Its version is chosen when its record first becomes durable. A checkpoint that
// repeats the record does not count.

const hintWriter = (context: StepContext): readonly Alternatives[] => {
  const { before, node, planned } = context;
  const chosen = listNewlyDurable(context).flatMap((record) =>
    record.type === "Write" && !isVersionChosen(before, node, record)
      ? [planned.operation(record)]
      : [],
  );
  return [...new Set(chosen)].flatMap((op) =>
    op === undefined ? [] : [[[{ action: "clientWritesNext", args: { op } }]]],
  );
};

// The replica. Copies become durable one by one, and each reply reports the newest at that point.

const hintReplica = (context: StepContext): readonly Alternatives[] => {
  const { before, node, key, planned } = context;
  const r = planned.replica(node);
  const replies = listSentReplies(context);
  const answersWith = (matches: (copy: Copy | null) => boolean) =>
    replies
      .filter(({ copy, isAnswer }) => isAnswer && matches(copy))
      .map(({ op }) => optional([{ action: "replicaAnswers", args: { op, r } }]));
  const acknowledged = replies.filter(({ isAnswer }) => !isAnswer);

  const durable = findDurableCopy(before, node, key);
  const slots: Alternatives[] = answersWith((copy) => !isNewer(copy, durable));
  let newest = durable;
  const copies = listNewlyDurable(context).flatMap((record) =>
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
    slots.push(...answersWith((reported) => reported?.value === copy.value));
  }
  return [
    ...slots,
    ...acknowledged.map(({ op }) => optional([{ action: "replicaStores", args: { op, r } }])),
  ];
};

/** Returns the records that become durable in a sync, or in a crash that keeps them. */
const listNewlyDurable = ({ before, after, node }: StepContext): readonly StoreRecord[] => {
  const { lsn, pending } = before.nodes[node].disk;
  return pending.slice(0, after.nodes[node].disk.lsn - lsn);
};

interface SentReply {
  readonly isAnswer: boolean;
  readonly op: ReturnType<SpecNames["writer"]>;
  /** The copy that the reply reports or acknowledges. */
  readonly copy: Copy | null;
}

/**
 * Returns the replies that this step releases to pending operations of the plan, including replies
 * to the node itself.
 */
const listSentReplies = (context: StepContext): readonly SentReply[] => {
  const { before, after, node, step } = context;
  const { core, disk, held } = before.nodes[node];
  if (step.action === "crash") return [];
  const isReleased = ({ after: lsn }: { readonly after: number }) =>
    lsn <= after.nodes[node].disk.lsn;
  const sends = [...held, ...step.effects].flatMap((effect) =>
    effect.kind === "send" && isReleased(effect) ? [effect] : [],
  );
  const own = (core?.loopback ?? []).filter((one) => isReleased(one) && one.after > disk.lsn);
  return [...sends, ...own.map(({ message }) => ({ to: node, message }))].flatMap(
    ({ to, message }) => toSentReply(context, to, message),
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

// The coordinator. Its actions are inferred from how its operations changed. Replies that it sent
// to itself within the step cannot be observed, so they are optional.

const hintCoordinator = (context: StepContext): readonly Alternatives[] => {
  const { before, after, node, step } = context;
  if (step.action === "crash") return [];
  const known = [...listCoordinated(before, node), ...listCoordinated(after, node)];
  const started = step.action === "request" ? toKeyRequests(step.args) : [];
  const requests = new Map([...known, ...started].map((one) => [`${one.seq} ${one.session}`, one]));
  return [...requests.values()].flatMap((one) => hintOperation(context, one));
};

/** Drops `list` requests, which the spec does not model. */
export const toKeyRequests = ({
  session,
  seq,
  command,
}: Request<QuorumStore>): readonly KeyRequest[] =>
  command.type === "list" ? [] : [{ session, seq, command }];

const hintOperation = (context: StepContext, request: KeyRequest): readonly Alternatives[] => {
  const { planned, before, after, node } = context;
  const op = planned.operation(request);
  const previous = listCoordinated(before, node).find((one) => isSameRequest(one, request));
  const current = listCoordinated(after, node).find((one) => isSameRequest(one, request));
  const isDone =
    current === undefined &&
    findSuccess(before, request) === undefined &&
    findSuccess(after, request) !== undefined;
  if (op === undefined || (previous === current && !isDone)) return [];

  const r = planned.replica(node);
  const slots: Alternatives[] = [];
  const isChosenBefore = isVersionChosen(before, node, request);
  if (previous === undefined && !isChosenBefore)
    slots.push([[{ action: chooseAskAction(context, request), args: { op } }]]);
  if (previous?.phase !== "storing" && !isChosenBefore) {
    slots.push(optional([{ action: "replicaAnswers", args: { op, r } }]));
    if (isDone) slots.push([hintImmediateReturn(planned, op, request)]);
    else if (current?.phase === "storing" && request.command.type === "get")
      slots.push([hintWriteBack(planned, op, current)]);
  } else {
    slots.push(optional([{ action: "replicaStores", args: { op, r } }]));
    if (isDone) slots.push([[{ action: "clientIsAcknowledged", args: { op } }]]);
  }
  return slots;
};

type Op = NonNullable<ReturnType<SpecNames["operation"]>>;

/** A retried request starts over, without the answers of its earlier attempt. */
const chooseAskAction = ({ before }: StepContext, request: KeyRequest) =>
  before.requests.some((one) => isSameRequest(one, request))
    ? ("clientAsksAgain" as const)
    : ("clientAsks" as const);

/** In a write-back, the replicas that answered with the copy count as having stored it. */
const hintWriteBack = (planned: SpecNames, op: Op, { stored }: Operation): ActionSequence => [
  { action: "clientWritesBack", args: { op } },
  ...stored.map(
    (node) => ({ action: "replicaStores", args: { op, r: planned.replica(node) } }) as const,
  ),
];

/**
 * Hints for an operation that finishes without a store phase, because the answers show that W
 * replicas already hold the copy.
 */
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
