/** Declares weak fairness for several actions, for each value of the parameters: `...weakFor(["site"], ["vote", "commit"])`. */
export const weakFor = <const P extends string, const A extends string>(params: readonly P[], actions: readonly A[]) =>
  Object.fromEntries(actions.map((action) => [action, { weak: params }])) as Record<A, { readonly weak: readonly P[] }>;
