/** Returns a generator of integers from 0 to `bound - 1`. A seed always gives the same sequence. */
export const seededRandom = (seed: number): ((bound: number) => number) => {
  let state = seed * 2_654_435_761 + 1;
  return (bound) => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) | 0;
    return ((state ^ (state >>> 13)) >>> 0) % bound;
  };
};
