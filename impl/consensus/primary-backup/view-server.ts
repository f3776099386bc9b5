// The view server, which names the primary and its backup. It is a state machine run by Raft.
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
  /** Whether the primary has transferred its state to the backup, and so may serve. */
  isAcknowledged: boolean;
  /** The servers that have the state: the primary and backup of the last acknowledged view. */
  holders: string[];
}

/** Returns a new view if the live servers need one. Only a holder of the state can be primary. */
export const nextView = (
  { view, holders }: ViewServerState,
  up: readonly string[],
): View | null => {
  // Before the first acknowledged view there is no state, so any server is eligible.
  const eligible = (holders.length === 0 ? up : holders).filter((id) => up.includes(id));
  const primary = [view.primary, ...eligible].find((id) => id !== null && eligible.includes(id));
  if (primary === undefined || primary === null) return null;
  const others = [view.backup, ...eligible, ...up].filter(
    (id) => id !== null && id !== primary && up.includes(id),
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
    /** Reports which servers the Raft leader believes to be up. */
    change: { number: natural, up: z.array(node) },
    /** Gives the view a new number, because its primary restarted and forgot what it forwarded. */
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
          holders: [primary, backup].filter((id) => id !== null),
        });
      return viewResult(views);
    },
  },
});
