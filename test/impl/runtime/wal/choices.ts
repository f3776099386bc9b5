import type { Choose } from "./fake-disk.ts";

/**
 * Runs the function with every possible sequence of choices, up to `maxRuns`. Returns whether it
 * covered them all.
 */
export const forEachChoiceSequence = async (
  maxRuns: number,
  run: (choose: Choose) => Promise<void>,
): Promise<boolean> => {
  const choices: { chosen: number; of: number }[] = [];
  for (let runs = 0; runs < maxRuns; runs++) {
    let at = 0;
    await run((of) => {
      if (at === choices.length) choices.push({ chosen: 0, of });
      return choices[at++].chosen;
    });
    while (
      choices.length > 0 &&
      choices[choices.length - 1].chosen + 1 === choices[choices.length - 1].of
    )
      choices.pop();
    if (choices.length === 0) return true;
    choices[choices.length - 1].chosen++;
  }
  return false;
};
