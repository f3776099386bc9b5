/**
 * Why gossip.ts neither invents a version nor goes back to an older one, for any number of nodes and updates. A node takes only
 * a version that another node has, and only if it is newer than its own. That needs no lemmas. Run it with `quorate prove gossip`.
 *
 * Its main promise, that every node learns of each update, is one of liveness, and is not proved.
 */
import type { AnySpec, Instance } from "../../language/index.ts";
import { backedUp, both, pull, push, rumour } from "./gossip.instances.ts";

export const proofs: readonly Instance<AnySpec>[] = [push, pull, both, rumour, backedUp];
