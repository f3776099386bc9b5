// What a proof of recovery (recovery.ts) has found, for the result to state.

export interface RecoveryProof {
  /** The highest value of each number that crosses the bound. */
  readonly highest: Readonly<Record<string, number>>;
  readonly needsTurns: boolean;
  /** The actions that were followed beyond the bound only while the goal was owed. */
  readonly onlyWhileOwed: readonly string[];
  /** Whether another bound has left out runs. */
  readonly isBounded: boolean;
  readonly idleActions: readonly string[];
}

/** Sums up the proofs of several cases. */
export const joinProofs = (proofs: readonly RecoveryProof[]): RecoveryProof => ({
  highest: Object.fromEntries(
    proofs.flatMap(({ highest }) => Object.entries(highest)).sort(([, a], [, b]) => a - b),
  ),
  needsTurns: proofs.some((proof) => proof.needsTurns),
  onlyWhileOwed: [...new Set(proofs.flatMap((proof) => proof.onlyWhileOwed))],
  isBounded: proofs.some((proof) => proof.isBounded),
  idleActions: proofs.flatMap((proof) => proof.idleActions),
});
