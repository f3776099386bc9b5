// Keeps a function that earlier releases exported. The kit now writes the checkpoints.
import type { Turn } from "./turn.ts";

export const checkpointIfDue = (turn: Turn): void => turn.checkpoint();
