/**
 * Why slot-migration.ts keeps its properties, for any number of nodes, keys, values and migrations.
 * Run it with `quorate prove slot-migration`.
 *
 * A ghost names the true owner: the last node that has taken over. Only that node and its peer hold keys. Messages of earlier
 * migrations are ignored by their addressees. Within a migration, the peer's count is the owner's or one more, which tells
 * whether the key in flight has arrived.
 */
import type { AnySpec, Instance, Premises, Read } from "../../language/index.ts";
import { ghost, instancesOf, spec } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { ABSENT, type SlotMigration, slotMigration } from "./slot-migration.ts";

const slotMigrationWithOwner = (constants: SlotMigration) => {
  const plain = slotMigration(constants);
  const { takeOver } = plain.actions;
  const Node = plain.state.node.keys;
  const withOwner = spec({
    name: "slot-migration",
    state: { ...plain.state, proof: ghost({ owner: Node }) },
    init: { ...initOf(plain), proof: { owner: Node.values[0] } },
    actions: {
      ...plain.actions,
      takeOver: {
        ...takeOver,
        effect: (s, args) => {
          takeOver.effect(s, args);
          s.proof.owner = args.n;
        },
      },
    },
  });
  return variantOf(plain, withOwner);
};

type Spec = ReturnType<typeof slotMigrationWithOwner>;
type State = Read<Spec["state"]>;
type NodeState = State["node"][State["proof"]["owner"]];

const lemmas = ({ state }: Spec, { keys, moves }: SlotMigration) => {
  const Node = state.node.keys;
  const Key = state.node.values.fields.data.keys;
  const isEmpty = (node: NodeState) => Key.every((key) => node.data[key] === ABSENT);
  /** Without a migration, the owner is its own peer. */
  const lemma = (holds: (s: State, owner: NodeState, peer: NodeState) => boolean) => (s: State) =>
    holds(s, s.node[s.proof.owner], s.node[s.node[s.proof.owner].peer ?? s.proof.owner]);

  return {
    /** No node is ahead of the owner. Only its peer imports, and any other exporter has already been succeeded. */
    roles: lemma((s, owner) =>
      Node.every((n) => {
        const me = s.node[n];
        if (me.move > owner.move || (me.move === owner.move && me.owner !== s.proof.owner)) return false;
        if (me.role === "idle") return me.count === 0 && me.peer === null && (me.owner !== n || n === s.proof.owner);
        if (me.peer === null || me.peer === n || me.move >= moves) return false;
        if (me.role === "imports") return owner.peer === n && me.move === owner.move;
        return n === s.proof.owner || (me.role === "exports" && s.node[me.peer].move > me.move);
      }),
    ),

    /** Only the owner and an importer hold keys, and only an exporting owner has one in flight. */
    othersAreEmpty: (s: State) =>
      Node.every((n) => {
        const me = s.node[n];
        if (n === s.proof.owner) return me.role === "exports" || me.inFlight === null;
        return me.inFlight === null && (me.role === "imports" || isEmpty(me));
      }),

    /** The peer is empty until the export begins. It has then counted the owner's sent keys, and perhaps the one in flight. */
    counts: lemma((_, owner, peer) => {
      if (owner.role !== "exports")
        return owner.role === "idle" || peer.role !== "imports" || (peer.count === 0 && isEmpty(peer));
      if (peer.role !== "imports") return false;
      if (owner.inFlight === null) return peer.count === owner.count && isEmpty(owner);
      return owner.data[owner.inFlight] !== ABSENT && (peer.count === owner.count || peer.count === owner.count + 1);
    }),

    /** The keys that were sent and those that remain are at most all keys, so the count fits its type. */
    countFits: lemma(
      (_, owner) => owner.role !== "exports" || owner.count + Key.count((key) => owner.data[key] !== ABSENT) <= keys,
    ),

    /** An announcement names a node that has taken over, and the latest one names the owner. */
    ownerMessages: lemma((s, owner) =>
      s.messages
        .where({ type: "Owner" })
        .every((m) => m.move <= s.node[m.owner].move && (m.move < owner.move || m.owner === s.proof.owner)),
    ),

    /** A request to import is out of date for its addressee, or goes to the owner's peer. */
    importMessages: lemma((s, owner) =>
      s.messages
        .where({ type: "Import" })
        .every((m) => m.move <= s.node[m.to].move || (m.move === owner.move + 1 && m.to === owner.peer)),
    ),

    /** A confirmation is out of date, or counts no more than the importing peer has. */
    importedMessages: lemma((s, owner, peer) =>
      s.messages
        .where({ type: "Imported" })
        .every((m) => m.move <= owner.move || (m.move === owner.move + 1 && peer.role === "imports" && m.count <= peer.count)),
    ),

    /** A key's message is out of date, or has the key in flight with the owner's value, or ends the export. */
    keyMessages: lemma((s, owner) =>
      s.messages.where({ type: "Key" }).every((m) => {
        if (m.move <= s.node[m.to].move) return true;
        if (m.move !== owner.move + 1 || m.to !== owner.peer || owner.role !== "exports") return false;
        if (m.count < owner.count) return m.key !== null;
        return m.count === owner.count && m.key === owner.inFlight && (m.key === null || m.value === owner.data[m.key]);
      }),
    ),

    /** A redirection is out of date, or is for a key that the exporting owner no longer has. */
    redirections: lemma((s, owner) =>
      s.messages
        .where({ type: "Ask" })
        .every(
          (m) =>
            m.move <= owner.move || (m.move === owner.move + 1 && owner.role === "exports" && owner.data[m.key] === ABSENT),
        ),
    ),

    /** The owner has a key's latest value until it has sent the key, and the peer has it from its arrival. */
    latestIsHeld: lemma((s, owner, peer) =>
      Key.every((key) => {
        const latest = s.history.latest[key];
        if (owner.role !== "exports") return owner.data[key] === latest;
        if (owner.data[key] === ABSENT) return peer.data[key] === latest;
        const hasArrived = key === owner.inFlight && peer.count > owner.count;
        return owner.data[key] === latest && peer.data[key] === (hasArrived ? latest : ABSENT);
      }),
    ),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number]> = {
  "*": [
    "roles",
    "othersAreEmpty",
    "counts",
    "ownerMessages",
    "importMessages",
    "importedMessages",
    "keyMessages",
    "redirections",
  ],
  roles: [],
  othersAreEmpty: [],
  counts: [],
  countFits: [],
  ownerMessages: [],
  importMessages: [],
  importedMessages: [],
  keyMessages: [],
  redirections: [],
  latestIsHeld: [],
  "no errors": ["countFits"],
  serverHasLatest: ["latestIsHeld"],
  oneServer: [],
  readsReturnLatest: ["latestIsHeld"],
};

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    slotMigrationWithOwner,
    { nodes: 2, keys: 1, values: 1, moves: 1 },
    { name: "proof", proof: { lemmas, premises } },
  ),
];
