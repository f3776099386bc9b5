// The functions with which earlier releases attached a resource manager to a store.
import { createCoreWithWork } from "../../commit/two-phase-commit/embedded.ts";
import {
  attachManager,
  createStoreManager,
  type ResourceAdapter,
  type ResourceManager,
} from "../../commit/two-phase-commit/resource-manager.ts";
import { parseKey, type TransactionId } from "../../commit/two-phase-commit/transaction-id.ts";
import type { NodeId } from "../../runtime/core.ts";

/** @deprecated Use `startCommitNode` with `resource`. */
export const createResourceAdapter = (
  manager: ResourceManager,
  coordinator: NodeId,
  log: (line: string) => void,
): ResourceAdapter =>
  attachManager(
    createCoreWithWork(),
    createStoreManager(manager, (_, text) => log(text)),
    coordinator,
    0,
  );

/** @deprecated Use `startCommitNode` with `resource`. */
export const recoverPrepared = async (
  manager: ResourceManager,
): Promise<readonly TransactionId[]> =>
  (await createStoreManager(manager, () => undefined).listPrepared()).map(parseKey);
