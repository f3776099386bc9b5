// Checks what the replies to `list` say about one key. A listing is not atomic: it may show any copy
// that a replica holds meanwhile, but none older than what a write quorum had when it began.
import type { Mismatch } from "../../../../specs/language/index.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import { requestKey } from "../../../kit/log/sessions.ts";
import type { NodeStep } from "../../conformance/step-io.mapping.ts";
import { type Copy, getCopyValue, getStored } from "../copies.ts";
import type { List } from "../schema.ts";
import type { Types } from "./cas-actions.mapping.ts";

interface OpenListing {
  readonly command: List;
  readonly minVersion: number;
  /** The correct answers to whether the key exists. */
  readonly answers: Set<boolean>;
}

/** A listing must not move past the end of a page that it has counted, if that replica has more. */
function* compareProgress({ node, step, before, after }: NodeStep<Types>): Iterable<Mismatch> {
  const page = step.action === "deliver" ? step.args.message : undefined;
  if (page?.type !== "Versions" || page.op === undefined) return;
  const { number } = page.op;
  const [old, current] = [before, after].map(
    ({ nodes }) => nodes[node].core?.state.listings[number],
  );
  if (old === undefined || current === undefined || current.after === old.after) return;
  for (const { versions, more } of [...old.answers, page]) {
    const end = versions.at(-1)?.key;
    if (more && end !== undefined && current.after > end)
      yield { field: `listing at ${node}.after`, implementation: current.after, spec: end };
  }
}

export class ListingComparison {
  private readonly key: string;
  private readonly allKeys: readonly string[];
  private readonly versionOf: (copy: Copy | null) => number;
  private readonly listings = new Map<string, OpenListing>();

  /** `allKeys` are the keys that clients use, in order. */
  constructor(key: string, allKeys: readonly string[], versionOf: (copy: Copy | null) => number) {
    this.key = key;
    this.allKeys = allKeys;
    this.versionOf = versionOf;
  }

  /** If this is false, `compare` has nothing to do. */
  isAffectedBy(step: NodeStep<Types>["step"]): boolean {
    return this.listings.size > 0 || step.action === "request";
  }

  /** `getStableVersion` returns the newest version that a write quorum has reached in the spec. */
  *compare(context: NodeStep<Types>, getStableVersion: () => number): Iterable<Mismatch> {
    const { step } = context;
    if (step.action === "request") {
      const [id, { command }] = [requestKey(step.args), step.args];
      if (command.type === "list" && !this.listings.has(id))
        this.listings.set(id, { command, minVersion: getStableVersion(), answers: new Set() });
    }
    if (this.listings.size === 0) return;
    this.noteCopies(context);
    yield* compareProgress(context);
    for (const effect of step.effects) {
      if (effect.kind !== "reply") continue;
      const listing = this.listings.get(requestKey(effect));
      if (listing === undefined) continue;
      this.listings.delete(requestKey(effect));
      const { result, seq, session } = effect;
      const owner = `reply to request ${seq} of ${session}`;
      if (result.type === "keys") yield* this.compareKeys(owner, listing, result.keys);
      else yield* listMismatches(owner, { type: [result.type, "unavailable"] });
    }
  }

  private noteCopies({ node, before, after }: NodeStep<Types>): void {
    for (const { core } of [before.nodes[node], after.nodes[node]]) {
      if (core === undefined) continue;
      const copy = getStored(core.state.copies, this.key)?.copy ?? null;
      const version = this.versionOf(copy);
      for (const { minVersion, answers } of this.listings.values())
        if (version >= minVersion) answers.add(getCopyValue(copy) !== null);
    }
  }

  private compareKeys(owner: string, listing: OpenListing, keys: readonly string[]): Mismatch[] {
    const { prefix = "", after = "", most = Number.POSITIVE_INFINITY } = listing.command;
    const isListed = (key: string) =>
      key !== this.key || listing.answers.has(keys.includes(key))
        ? keys.includes(key)
        : listing.answers.has(true);
    const inRange = this.allKeys.filter((key) => key.startsWith(prefix) && key > after);
    const expected = inRange.filter(isListed).slice(0, most);
    return listMismatches(owner, { keys: [keys.join(), expected.join()] });
  }
}
