// Pairs of a system and the same design as a spec.
import { instance } from "../../specs/language/index.ts";
import { offeredEditsSpec, offeredEditsSystem } from "./logs/offered-edits.ts";

export const smallSystem = instance(offeredEditsSystem, { replicas: 2, edits: 2 });
export const smallSpec = instance(offeredEditsSpec, { replicas: 2, edits: 2 });

export const largeSystem = instance(offeredEditsSystem, { replicas: 3, edits: 2 });
export const largeSpec = instance(offeredEditsSpec, { replicas: 3, edits: 2 });
