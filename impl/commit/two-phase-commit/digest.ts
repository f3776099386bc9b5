import { fingerprintText } from "../../runtime/hashed.ts";
import type { AccountRef, Transfer } from "./messages.ts";

/** What tells transfers apart, in whatever order their fields stand: a client that has given two the same id by mistake finds out. */
export const digestTransfer = ({
  from,
  to,
  amount,
  also = [],
  provided = [],
  work,
}: Transfer): string =>
  fingerprintText(
    JSON.stringify([
      ...[toPair(from), toPair(to), amount],
      also.map((paid) => [...toPair(paid), paid.amount]),
      provided.map((one) => [...toPair(one), one.atLeast]),
      ...(work ? [work.map((one) => [one.store, one.work])] : []),
    ]),
  );

const toPair = ({ store, account }: AccountRef) => [store, account];
