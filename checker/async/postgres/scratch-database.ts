// The copy of the template that schedules run on. Only one of its processes runs at a time.

import { Backend, SqlError } from "./backend.ts";
import type { Statement } from "./framer.ts";
import { type Pause, Session } from "./session.ts";
import { splitStatements, useVirtualClock } from "./sql-text.ts";
import { DATABASE, type Template } from "./template.ts";
import { describeFrames } from "./wire.ts";

/** Each TRUNCATE leaves dead rows in the catalog. */
const MAX_RESTORES_PER_COPY = 500;

export interface Input {
  readonly connection: string;
  readonly nowMs: number;
  readonly action: Statement | "resume" | "close";
}

/** The state of a connection after a step of the server. */
export interface SessionReport {
  readonly connection: string;
  readonly reply: { readonly text: string; readonly frames: readonly Buffer[] } | undefined;
  readonly pause: Pause | undefined;
  readonly canResume: boolean;
  /** Whether the server may send something without a new statement. */
  readonly maySend: boolean;
}

/** A report for each connection that has a reply or may get one. */
export type Answer = readonly SessionReport[];

/** Each row as JSON, or the server's error. */
export type QueryResult = readonly string[] | { readonly code: string; readonly message: string };

export class ScratchDatabase {
  private observer: Backend | undefined;
  private readonly sessions = new Map<string, Session>();
  private readonly spareBackends: Backend[] = [];
  private checksum: string | null = null;
  private restoresLeft = 0;
  private canRestore = true;

  constructor(readonly template: Template) {}

  /** Ends the sessions that a schedule left behind, so that no process stays frozen. */
  async endSessions(): Promise<void> {
    const backends = [...this.sessions.values()].map(({ backend }) => backend);
    this.sessions.clear();
    this.spareBackends.push(...backends);
    const results = await Promise.allSettled(backends.map((backend) => backend.recycle()));
    if (results.some(({ status }) => status === "rejected")) this.restoresLeft = 0;
  }

  async reset(): Promise<void> {
    await this.endSessions();
    if (this.restoresLeft-- > 0 && (await this.restore())) return;
    for (const backend of [this.observer, ...this.spareBackends.splice(0)]) backend?.close();
    await this.template.copy();
    // Under a stricter default, its reads would take part in serialization failures.
    this.observer = await Backend.open(
      this.template.address,
      DATABASE,
      "default_transaction_isolation\0read committed\0statement_timeout\x000\0",
    );
    if (!this.canRestore) return;
    [this.checksum] = await this.observer.query("select quorate.checksum()");
    // Restoring a new copy too gives its rows the same places as in later schedules.
    this.canRestore = await this.restore();
    this.restoresLeft = this.canRestore ? MAX_RESTORES_PER_COPY : 0;
    if (!this.canRestore) await this.reset();
  }

  /** Returns when the server can do nothing more without another input. */
  async apply(input: Input): Promise<Answer> {
    const active = this.sessions.get(input.connection) ?? (await this.connect(input));
    const result = await active.handle(input.action, input.nowMs);
    const reports: SessionReport[] = [];
    for (const [connection, session] of this.sessions) {
      const frames = [
        ...(session === active ? result : []),
        ...(await session.takeNotifications()),
      ];
      const reply = frames.length > 0 ? { text: describeFrames(frames), frames } : undefined;
      const maySend = session.hasWork || session.isListening;
      if (reply !== undefined || maySend)
        reports.push({
          connection,
          reply,
          pause: session.pause,
          canResume: await session.canResume(),
          maySend,
        });
    }
    return reports;
  }

  /** Reads the committed rows, without waiting for a table that is locked against readers. */
  async read(sql: string, nowMs: number): Promise<QueryResult> {
    const statements = splitStatements(useVirtualClock(sql));
    if (
      statements?.length !== 1 ||
      !["select", "with", "table", "values"].includes(statements[0].verb)
    )
      return {
        code: "",
        message: "it must be one SELECT. Insert rows in the schema, or through the application",
      };
    try {
      const rows =
        await this.observer!.query(`set transaction read only; set local lock_timeout = 1;
        set local quorate.ms = ${nowMs}; select to_json(result.*) from (${statements[0].sql}\n) result`);
      return rows as string[];
    } catch (error) {
      if (error instanceof SqlError) return { code: error.code, message: error.message };
      throw error;
    }
  }

  /** A faulty reset could give a wrong verdict, so each one is checked. */
  private restore(): Promise<boolean> {
    return this.observer!.query("select quorate.restore()").then(
      ([checksum]) => checksum === this.checksum,
      () => false,
    );
  }

  private async connect({ connection, action, nowMs }: Input): Promise<Session> {
    const { parameters } = action as Statement;
    const index = this.spareBackends.findIndex((backend) => backend.parameters === parameters);
    const backend =
      index < 0
        ? await Backend.open(this.template.address, DATABASE, parameters)
        : this.spareBackends.splice(index, 1)[0];
    const session = new Session(backend, this.observer!);
    this.sessions.set(connection, session);
    await session.start(connection, nowMs);
    return session;
  }
}
