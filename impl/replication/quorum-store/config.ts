// The quorum store's configuration, with its defaults and validation.

import { parseSettings, wholeNumber } from "../../kit/config.ts";
import type { Frozen, Shape } from "../../kit/schema.ts";
import { quorumStoreSchema } from "./schema.ts";

export interface QuorumStoreConfig extends Frozen<Shape<typeof quorumStoreSchema.config>> {
  /** R: how many replicas must answer, unless a request overrides it. */
  readonly read: number;
  /**
   * W: how many replicas must store a copy, unless a request overrides it. A read sees the latest
   * write if R + W > N.
   */
  readonly write: number;
}

/** The settings. The defaults are majority quorums and linearizable reads. */
export type QuorumStoreOptions = Pick<QuorumStoreConfig, "nodes"> &
  Partial<Omit<QuorumStoreConfig, "nodes" | "retry" | "limits">> & {
    readonly retry?: Partial<QuorumStoreConfig["retry"]>;
    readonly limits?: Partial<QuorumStoreConfig["limits"]>;
  };

/**
 * Fills in the defaults.
 * @throws RangeError that names the invalid setting and its allowed values.
 */
export const quorumStoreConfig = (options: QuorumStoreOptions): QuorumStoreConfig => {
  const config = parseSettings(quorumStoreSchema.config, options);
  const { length } = config.nodes;
  const quorum = wholeNumber(1, length).default(Math.floor(length / 2) + 1);
  return { ...config, ...parseSettings({ read: quorum, write: quorum }, options) };
};
