/** To learn one way takes as long as to run the recipe some hundred times. */
const PATHS_PER_REVIEW = 4_096;
const MIN_LOOKUPS_PER_PATH = 8;

/** Whether it has not paid to remember an action: hardly any state was like another to it. Asked whenever one more way is learnt. */
export const isMemoWasted = (learnt: number, lookUps: number): boolean =>
  learnt > 0 && learnt % PATHS_PER_REVIEW === 0 && lookUps < learnt * MIN_LOOKUPS_PER_PATH;
