import type { Core, Protocol } from "../core.ts";
import { replacementTime } from "../incarnation.ts";
import { LogError } from "../wal/log-error.ts";
import type { OpenedLog } from "../wal/open-log.ts";

type Replaceable<P extends Protocol> = Pick<Core<P>, "name" | "replacing" | "ifLost">;

export const requireReplaceable = <P extends Protocol>({
  name,
  replacing,
  ifLost = "Bring its folder back.",
}: Replaceable<P>): void => {
  if (replacing) return;
  throw new LogError(
    "misuse",
    `A node of ${name} cannot take the place of one that lost its disk: the other nodes do not know all that it knew. ${ifLost}`,
  );
};

/** The log of a node that takes the place of another says so before anything else, also if the first attempt was interrupted. */
export const ensureReplacementRecord = async <P extends Protocol>(
  opened: OpenedLog<P>,
  core: Replaceable<P>,
): Promise<OpenedLog<P>> => {
  const { log, durable } = opened;
  const at = replacementTime(log.identity.incarnation);
  if (at === undefined || durable.lsn > 0) return opened;
  requireReplaceable(core);
  const record = core.replacing?.(at) as P["record"];
  log.append([record]);
  return { ...opened, durable: { lsn: await log.sync(), records: [record] } };
};
