// What an operator and the clients know about a cluster, and so may expect of it.
import assert from "node:assert/strict";
import { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import type { Cluster } from "./cluster.ts";
import type { Service } from "./services.ts";
import { linkFaults } from "./virtual-network.ts";

export interface Watcher {
  /** The writes that began after the watch, and were acknowledged. */
  readonly expected: Set<string>;
  readonly seen: string[];
  error?: Error;
}

export class Model {
  readonly cluster: Cluster;
  readonly service: Service;
  voters: string[];
  learners: string[] = [];
  /** The newest code that any node has. */
  machine: object;
  acknowledged = new Set<string>();
  readonly refused = new Set<string>();
  /** The writes that were refused until the rollout ends. */
  readonly postponed: string[] = [];
  readonly watchers: Watcher[] = [];
  readonly background: Promise<unknown>[] = [];
  backup: { readonly file: string; readonly held: ReadonlySet<string> } | undefined;
  #writes = 0;

  constructor(cluster: Cluster, service: Service, voters: string[]) {
    this.cluster = cluster;
    this.service = service;
    this.voters = voters;
    this.machine = service.versions[0];
  }

  get members(): string[] {
    return [...this.voters, ...this.learners];
  }

  /** The members that run, and have a good link. */
  get healthy(): string[] {
    return this.members.filter((id) => id in this.cluster.nodes && !linkFaults.has(id));
  }

  /** Whether every request to a healthy member must be answered. */
  get mustServe(): boolean {
    const { healthy, voters, cluster } = this;
    const up = voters.filter((id) => healthy.includes(id)).length;
    // These two need particular nodes, and not just any majority.
    const needsAll = cluster.log === "primaryBackup" || cluster.log === "leaderFollower";
    return needsAll ? up === voters.length : up > voters.length / 2;
  }

  createId(): string {
    return `w${++this.#writes}`;
  }

  /** Sends a valid write, and records its acknowledgement. */
  async write(
    client: Untyped,
    fields: object = {},
    id = this.createId(),
    options?: object,
  ): Promise<void> {
    const watchers = [...this.watchers];
    const result = await this.unlessEvicted(this.service.write(client, id, fields, options));
    // The write may have run, but only once. The client must now be able to make another.
    if (result === undefined) return this.write(client, fields);
    this.acknowledged.add(id);
    for (const { expected } of watchers) expected.add(id);
  }

  /** Returns undefined if the request ends unknown because its client was evicted. */
  async unlessEvicted<T>(request: Promise<T>): Promise<T | undefined> {
    try {
      return await request;
    } catch (error) {
      const isEvicted = error instanceof RequestFailed && /has evicted/.test(error.message);
      if (!isEvicted || this.cluster.options.maxSessions === undefined) throw error;
      assert.equal(error.outcome, "unknown");
      return undefined;
    }
  }

  /** Lets requests overlap the next operations, which may leave them without an answer. */
  runInBackground(requests: Promise<unknown>): void {
    const record = (error: unknown) => {
      if (!(error instanceof RequestFailed)) this.cluster.failures.push(String(error));
    };
    this.background.push(requests.catch(record));
  }

  /** Takes over the result of a membership change, which may have been refused. */
  updateMembers({ members }: { members?: { id: string; votes: boolean }[] }): void {
    if (members === undefined) return;
    this.voters = members.filter(({ votes }) => votes).map(({ id }) => id);
    this.learners = members.filter(({ votes }) => !votes).map(({ id }) => id);
  }
}
