// Two versions of a user's state machine, whose state and schemas are awkward but legal.
import { dictionary, natural, z } from "../../../../impl/kit/fields.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";

interface Ledger {
  ids: string[];
  /** Both of these hold the same object. */
  accounts: { cents: number }[];
  byName: Record<string, { cents: number }>;
  /** A dictionary that `initial` does not have, with keys such as "constructor". */
  words?: Record<string, number>;
  memo: string;
}

const fields = {
  id: z.string(),
  // Parsing the output again would give another value, or fail.
  price: z.number().transform((euros) => euros * 100),
  tags: z
    .string()
    .transform((list) => list.split(","))
    .optional(),
  title: z.string().min(1).trim().optional(),
  // This throws for text that is no URL.
  link: z
    .url()
    .refine((text) => new URL(text).protocol === "https:")
    .optional(),
  // The output is not plain data.
  due: z.coerce.date().optional(),
  word: z.string().default("plain"),
  memo: z.string().default(""),
};

const record = (state: Ledger, { id, price, word, memo }: z.infer<z.ZodObject<typeof fields>>) => {
  state.ids.push(id);
  state.accounts[0] ??= state.byName.ann = { cents: 0 };
  state.accounts[0].cents += price;
  state.words ??= dictionary();
  state.words[word] = (state.words[word] ?? 0) + 1;
  state.memo = memo || state.memo;
  return { type: "recorded", memo } as const;
};

const audit = ({ ids, byName, words = {} }: Ledger) => ({
  type: "audit" as const,
  ids,
  cents: byName.ann?.cents ?? 0,
  words: String(Object.values(words).reduce((sum, count) => sum + count, 0)),
});

const common = {
  name: "ledger",
  results: {
    recorded: { memo: z.string() },
    audit: { ids: z.array(z.string()), cents: natural, words: z.string() },
  },
  reads: ["audit" as const],
  initial: (): Ledger => ({ ids: [], accounts: [], byName: {}, memo: "" }),
  admit: <C extends { type: string; word?: string }>(_: Ledger, command: C) =>
    decodeURIComponent(command.word ?? "") === "forbidden" ? "that word is forbidden" : command,
};

export const ledgerV1 = replicated({
  ...common,
  commands: { record: fields, audit: {} },
  apply: { record, audit },
});

export const ledgerV2 = replicated({
  ...common,
  version: 2,
  previous: ledgerV1,
  migrate: (state): Ledger => ({ ...state, memo: "migrated" }),
  commands: { record: fields, import: fields, audit: {} },
  apply: { record, import: record, audit },
});
