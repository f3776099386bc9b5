// Paxos ballot numbers. Each ballot names its leader, so two nodes never propose in the same one.
import { z } from "zod";
import { natural } from "../kit/fields.ts";

export interface Ballot {
  readonly round: number;
  readonly leader: string;
}

export const ballot: z.ZodType<Ballot> = z.object({ round: natural, leader: z.string() });
/** The ballot that precedes all others. */
export const ZERO_BALLOT: Ballot = { round: 0, leader: "" };

export const isBefore = (a: Ballot, b: Ballot): boolean =>
  a.round < b.round || (a.round === b.round && a.leader < b.leader);
export const isSame = (a: Ballot, b: Ballot): boolean =>
  a.round === b.round && a.leader === b.leader;
