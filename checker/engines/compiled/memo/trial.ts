/** To learn one way takes as long as to run the recipe some hundred times. */
const WAYS_ON_TRIAL = 4_096;
const FEWEST_LOOK_UPS = 8;

/** Whether it has not paid to remember an action: hardly any state was like another to it. Asked whenever one more way is learnt. */
export const isWasted = (learnt: number, lookUps: number): boolean =>
  learnt > 0 && learnt % WAYS_ON_TRIAL === 0 && lookUps < learnt * FEWEST_LOOK_UPS;
