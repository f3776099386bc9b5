// Constructs that the compiled engine alone refuses: each would cost it its speed, and no spec needs them.
import { on, type Table, when } from "./recipe.ts";

export const COMPILED_ONLY: Table = {
  "the keys of a set": [
    { guard: when((self) => Object.keys(self.votes).length > 0) },
    /has no properties to list/,
  ],
  "a network spread into an object": [
    { effect: on((_self, s) => ({ ...s.wire })) },
    /has no properties to list/,
  ],
  "out of a domain and back": [
    {
      effect: on((self) => {
        self.term = 3;
        self.term = 1;
      }),
    },
    /term was set to a value outside its domain: 3/,
  ],
};
