// Keeps two functions that earlier releases exported. The kit now writes the checkpoints.
import type { CoordinatorTurn, ParticipantTurn } from "./turn.ts";

export const checkpointOfCoordinator = (turn: CoordinatorTurn): void => turn.checkpoint();
export const checkpointOfParticipant = (turn: ParticipantTurn): void => turn.checkpoint();
