// The view server: it says who is the primary, and who its backup. It is a state machine, which Raft replicates.
import { z } from "zod";
import { natural, node } from "../../kit/fields.ts";
import { replicated } from "../../kit/state-machine.ts";

export interface View {
  readonly number: number;
  readonly primary: string | null;
  readonly backup: string | null;
}

export const view: z.ZodType<View> = z.object({
  number: natural,
  primary: node.nullable(),
  backup: node.nullable(),
});

export interface ViewServerState {
  view: View;
  /** The primary has given its state to the backup, and serves from here on. */
  isAcknowledged: boolean;
  /** Who has the state: the primary and the backup of the last view that was acknowledged. */
  holders: string[];
}

/** The view that these servers need, if it is another one. A server that does not have the state never becomes the primary. */
export const nextView = (
  { view, holders }: ViewServerState,
  up: readonly string[],
): View | null => {
  // As long as nobody has served, there is no state to have.
  const able = (holders.length === 0 ? up : holders).filter((one) => up.includes(one));
  const primary = [view.primary, ...able].find((one) => one !== null && able.includes(one));
  if (primary === undefined || primary === null) return null;
  const others = [view.backup, ...able, ...up].filter(
    (one) => one !== null && one !== primary && up.includes(one),
  );
  const backup = others[0] ?? null;
  return primary === view.primary && backup === view.backup
    ? null
    : { number: view.number + 1, primary, backup };
};

const viewResult = ({ view }: ViewServerState) => ({ type: "view", view: { ...view } }) as const;

export const viewServer = replicated({
  name: "views",
  commands: {
    /** These servers are up, as far as the leader of Raft knows. */
    change: { number: natural, up: z.array(node) },
    /** The primary has started again, and does not know what it has forwarded: its view begins anew, under another number. */
    renew: { number: natural },
    acknowledge: { number: natural },
  },
  results: { view: { view } },
  reads: [],
  initial: (): ViewServerState => ({
    view: { number: 0, primary: null, backup: null },
    isAcknowledged: false,
    holders: [],
  }),
  apply: {
    change: (views, { number, up }) => {
      const next = number === views.view.number ? nextView(views, up) : null;
      if (next !== null) Object.assign(views, { view: next, isAcknowledged: false });
      return viewResult(views);
    },
    renew: (views, { number }) => {
      if (number === views.view.number)
        Object.assign(views, {
          view: { ...views.view, number: number + 1 },
          isAcknowledged: false,
        });
      return viewResult(views);
    },
    acknowledge: (views, { number }) => {
      const { primary, backup } = views.view;
      if (number === views.view.number && !views.isAcknowledged)
        Object.assign(views, {
          isAcknowledged: true,
          holders: [primary, backup].filter((one) => one !== null),
        });
      return viewResult(views);
    },
  },
});
