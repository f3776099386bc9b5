// Versions of a user's state machine, with the `put` and `list` that the test's clients call.
import { natural, z } from "../../../impl/kit/fields.ts";
import { replicated } from "../../../impl/kit/state-machine.ts";

export const POISON = "poison";

const common = {
  name: "journal",
  commands: { put: { key: z.string(), value: z.string() }, list: { most: natural } },
  results: { written: {}, keys: { keys: z.array(z.string()) } },
  reads: ["list" as const],
};

const createFirstVersion = (hasBug: boolean) =>
  replicated({
    ...common,
    initial: () => ({ keys: [] as string[] }),
    apply: {
      put: (state, { key }) => {
        if (hasBug && key === POISON) {
          // If this edit survived, the test would see lost writes.
          state.keys = [];
          throw new Error(POISON);
        }
        state.keys.push(key);
        return { type: "written" };
      },
      list: ({ keys }) => ({ type: "keys", keys }),
    },
  });

export const journalV1 = createFirstVersion(false);
export const throwingJournal = createFirstVersion(true);

const secondVersion = {
  ...common,
  version: 2,
  initial: () => ({ text: "" }),
  apply: {
    put: (state: { text: string }, { key }: { key: string }) => {
      state.text += ` ${key}`;
      return { type: "written" as const };
    },
    list: ({ text }: { text: string }) => ({ type: "keys" as const, keys: text.split(" ") }),
  },
};

export const journalV2 = replicated({
  ...secondVersion,
  previous: journalV1,
  migrate: ({ keys }) => ({ text: keys.join(" ") }),
});

export const journalV2Alone = replicated(secondVersion);

export const renamedJournal = { ...journalV1, name: "diary" };

/** Changed code that claims to be the first version. */
export const reversedJournal = replicated({
  ...common,
  initial: () => ({ keys: [] as string[] }),
  apply: {
    put: ({ keys }, { key }) => {
      keys.unshift(key);
      return { type: "written" };
    },
    list: ({ keys }) => ({ type: "keys", keys }),
  },
});
