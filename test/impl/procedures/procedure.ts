// Defines a row of the table of procedures, and the steps that many rows share.
import assert from "node:assert/strict";
import type { NodeFlags } from "./service.ts";
import type { ServiceName } from "./services.ts";
import type { Site } from "./site.ts";

/** A step must be safe to repeat. */
export interface Step {
  readonly name: string;
  /** A command is sent again until it succeeds, and a crash can come while it runs. */
  readonly isCommand?: boolean;
  run(): unknown;
}

export interface Description {
  readonly name: string;
  /** The page of the manual that describes it, relative to docs/. */
  readonly page: string;
  /** The conditions under which it is safe. */
  readonly assumes: string;
  /** The acknowledged writes that the page says may be lost. */
  readonly loses?: string;
}

export interface Setting {
  readonly site: Site;
  readonly service: ServiceName;
  /** Starts the cluster, by default of a, b and c, and returns once it has taken writes. */
  begin(flags?: Partial<NodeFlags>, ids?: readonly string[]): Promise<void>;
  /** Makes a node miss the latest writes. The run does that before each step, too. */
  lag(id: string): Promise<void>;
}

/** Brings about the situation that the procedure is for, and returns its steps. */
export type Script = (setting: Setting) => Promise<readonly Step[]>;

export interface Procedure extends Description {
  /** CI runs the first, and the long suite all. */
  readonly services: readonly ServiceName[];
  /** Set if it needs what the virtual cluster lacks. */
  readonly needsRealNodes?: boolean;
  /** One script, or one for each of several cases. */
  readonly script: Script | Readonly<Record<string, Script>>;
  /** Ways to break the assumption, for which the test must find a lost write. */
  readonly mistakes?: Readonly<Record<string, Script>>;
}

export const NODES = ["a", "b", "c"];

export const step = (name: string, run: Step["run"]): Step => ({ name, run });

/** Accepts the error by which a repeated step says that it has been done. */
export const ignoring =
  (expected: RegExp) =>
  (error: Error): void =>
    assert.match(error.message, expected);

/** Sends a command to a node. */
export const ask = (site: Site, via: string, command: string, fields: object = {}): Step => ({
  name: `${command} ${JSON.stringify(fields)} at ${via}`,
  isCommand: true,
  run: async () => {
    const result = await site.nodes[via][command](fields);
    assert.notEqual(result?.type, "too-few", JSON.stringify(result));
  },
});

/** An operator who repeats a removal or a replacement takes the refusal of the name as its success. */
export const acceptNonMember = (removal: Step): Step => ({
  ...removal,
  run: () => Promise.resolve(removal.run()).catch(ignoring(/is no member/)),
});

export const removeMember = (site: Site, via: string, id: string): Step =>
  acceptNonMember(ask(site, via, "remove-member", { id }));

export const stopEach = (site: Site, ids = NODES): Step[] =>
  ids.map((id) => step(`stop ${id}`, () => site.stop(id)));

export const startEach = (site: Site, ids = NODES, changes: Partial<NodeFlags> = {}): Step[] =>
  ids.map((id) => step(`start ${id}`, () => site.start(id, changes)));

/** Restarts one node at a time, and waits until it serves again. */
export const restartEach = (site: Site, ids = NODES, changes: Partial<NodeFlags> = {}): Step[] =>
  ids.map((id) =>
    step(`restart ${id}`, async () => {
      await site.start(id, changes);
      await site.until(() => site.write(id));
    }),
  );

/** Points the clients at these nodes, once each of them lists exactly these as members. */
export const expectMembers = (site: Site, ids: readonly string[]): Step =>
  step(`see the members ${ids}`, async () => {
    for (const id of ids)
      await site.until(async () => {
        const { members } = await site.nodes[id].members();
        const found = members.flatMap((one: Record<string, string>) =>
          one.status === "left" ? [] : [`${one.id}=${one.address}`],
        );
        assert.deepEqual(
          found.sort(),
          ids.map((member) => `${member}=${site.addressOf(member)}`),
        );
      });
    site.members = ids;
  });
