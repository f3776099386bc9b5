// How a quorum store is set up, and what is wrong with a set-up.

import { parseSettings, wholeNumber } from "../../kit/config.ts";
import type { Frozen, Shape } from "../../kit/schema.ts";
import { quorumStoreSchema } from "./schema.ts";

export interface QuorumStoreConfig extends Frozen<Shape<typeof quorumStoreSchema.config>> {
  /** R: how many must answer, unless a request says otherwise. */
  readonly read: number;
  /** W: how many must have stored a copy, unless a request says otherwise. A read sees the latest write where R + W > N. */
  readonly write: number;
}

/** What may be left out is replaced by these: majorities, linearizable. */
export type QuorumStoreOptions = Pick<QuorumStoreConfig, "nodes"> &
  Partial<Omit<QuorumStoreConfig, "nodes" | "retry" | "limits">> & {
    readonly retry?: Partial<QuorumStoreConfig["retry"]>;
    readonly limits?: Partial<QuorumStoreConfig["limits"]>;
  };

/** @throws RangeError that says what is wrong, and what was allowed. */
export const quorumStoreConfig = (options: QuorumStoreOptions): QuorumStoreConfig => {
  const config = parseSettings(quorumStoreSchema.config, options);
  const { length } = config.nodes;
  const quorum = wholeNumber(1, length).default(Math.floor(length / 2) + 1);
  return { ...config, ...parseSettings({ read: quorum, write: quorum }, options) };
};
