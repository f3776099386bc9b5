import type { Mutant } from "../../../../checker/testing/protocol/table.ts";
import type { Replica } from "../../../../impl/replication/quorum-store/state.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";

export { store };

export const mutants: Record<string, Mutant<typeof store.schema, Replica>> = {
  "a copy is acknowledged before it is on disk": {
    mistake: { early: ["Stored"] },
    foundBy: "explored",
  },
  "copies are not replayed": {
    mistake: { apply: { Copy: (state, record, at) => at && store.apply.Copy(state, record, at) } },
    foundBy: "simulated",
  },
  "a checkpoint has no copies": {
    mistake: { pages: { page: () => ({ records: [], next: null }) } },
    foundBy: "simulated",
    large: true,
  },
};
