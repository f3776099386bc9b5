import type { Turn } from "./turn.ts";

export const checkpointIfDue = (turn: Turn): void => turn.checkpoint();
