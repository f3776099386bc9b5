// The requests that clients send in the random runs of two-phase commit.

import type { NodeId } from "../../../runtime/core.ts";
import type { RunProfile } from "../../../runtime/simulator/profile.ts";
import type { Chooser } from "../../../runtime/simulator/tape.ts";
import type { CommitConfig } from "../config.ts";
import type { Command } from "../schema.ts";
import type { RequestedTransfer } from "./reference-accounts.mapping.ts";

/** The spec fixes how many stores write and how many only read, so a setup fixes that too. */
export interface TransferShape {
  readonly writers: number;
  readonly readers: number;
  /** Whether the stores have resource managers, so that most transfers should carry work. */
  readonly hasManagers?: boolean;
  /** Whether some transactions have only work, and move no money. */
  readonly hasWorkAlone?: boolean;
}

interface AddressedCommand {
  readonly to: NodeId;
  readonly command: Command;
}

interface Requests {
  readonly next: (draw: Chooser) => AddressedCommand;
  /** Dozens of accounts are opened in a burst, or the faults would end before the first transfer. */
  readonly isInBurst: () => boolean;
}

const FEW_ACCOUNTS = ["x", "y", "z"];
const OPENING_BALANCE = 20;
/** Clients may open this account late or never, and it can overflow. */
const RARE_ACCOUNT = "w";

const pick = <T>(draw: Chooser, items: readonly T[]): T => items[draw.choose(items.length)];

/** Returns the generator of one run's requests. It begins by opening the accounts. */
export const createRequests = (
  { coordinator, participants: stores }: CommitConfig,
  shape: TransferShape,
  profile?: RunProfile,
): Requests => {
  const accounts = profile?.listKeys(FEW_ACCOUNTS) ?? FEW_ACCOUNTS;
  const openings = stores.flatMap((to) =>
    accounts.map(
      (account) => ({ to, command: { type: "open", account, amount: OPENING_BALANCE } }) as const,
    ),
  );
  const transfers: RequestedTransfer[] = [];
  const next: Requests["next"] = (draw) => {
    const opening = openings.shift();
    if (opening !== undefined) return opening;
    if (!profile?.isInBurst() && draw.chance(0.3))
      return {
        to: pick(draw, [...stores, coordinator]),
        command: drawOtherCommand(draw, accounts),
      };
    if (transfers.length > 0 && draw.chance(0.2)) {
      const earlier = pick(draw, transfers);
      if (earlier.type === "work") return { to: coordinator, command: earlier };
      // Some repeats use the id for a different transfer by mistake.
      const amount = earlier.amount + (draw.chance(0.2) ? 1 : 0);
      return { to: coordinator, command: { ...earlier, amount } };
    }
    const command = drawTransfer(draw, `t${transfers.length}`, stores, accounts, shape);
    transfers.push(command);
    return { to: coordinator, command };
  };
  return { next, isInBurst: () => profile?.keys !== undefined && openings.length > 0 };
};

const drawOtherCommand = (draw: Chooser, accounts: readonly string[]): Command => {
  const account = pick(draw, [...accounts, RARE_ACCOUNT]);
  if (!draw.chance(0.4)) return { type: "balance", account };
  return pick<Command>(draw, [
    { type: "open", account, amount: OPENING_BALANCE },
    { type: "open", account: RARE_ACCOUNT, amount: Number.MAX_SAFE_INTEGER },
    { type: "inDoubt" },
    { type: "resolve", transaction: "1.1", decision: "commit" },
  ]);
};

const drawTransfer = (
  draw: Chooser,
  id: string,
  stores: readonly NodeId[],
  accounts: readonly string[],
  { writers, readers, hasManagers, hasWorkAlone }: TransferShape,
): RequestedTransfer => {
  const unused = [...stores];
  const drawAccount = () => ({
    store: unused.splice(draw.choose(unused.length), 1)[0],
    account: draw.chance(0.03) ? RARE_ACCOUNT : pick(draw, accounts),
  });
  const from = drawAccount();
  const siblings = accounts.filter((account) => account !== from.account);
  const sibling = { ...from, account: pick(draw, siblings) };
  const [to = sibling, ...others] = Array.from({ length: writers - 1 }, drawAccount);
  const also = others.map((account) => ({ ...account, amount: 1 + draw.choose(4) }));
  const checked = Array.from({ length: readers }, drawAccount);
  if (draw.chance(0.1)) checked.push(pick(draw, [sibling, from]));
  const provided = checked.map((one) => ({ ...one, atLeast: draw.choose(OPENING_BALANCE + 2) }));
  const fields = { id, from, to, amount: 1 + draw.choose(12), also, provided };
  if (hasManagers) {
    const writingStores = new Set([from, to, ...others].map(({ store }) => store));
    const isWorkAlone = hasWorkAlone && draw.chance(0.5);
    const work = [...writingStores]
      .filter(() => isWorkAlone || draw.chance(0.8))
      .map((store) => ({ store, work: `ship ${id} from ${store}` }));
    return isWorkAlone ? { type: "work", id, work } : { type: "transaction", ...fields, work };
  }
  if (!draw.chance(0.1)) return { type: "transfer", ...fields };
  const work = draw.chance(0.5) ? [{ store: from.store, work: "ship the order" }] : [];
  return { type: "transaction", ...fields, work };
};
