// The states of one search, as Parquet files. Every attempt at a job writes a file of its own, and only a file that an answer names is
// read. So a job may be broken off, or done twice at once.
import { randomUUID } from "node:crypto";
import { mkdir, open, rm } from "node:fs/promises";
import { join } from "node:path";
import { hashWords } from "../compiled/state/encoding/words.ts";
import type { Column, Database } from "./database.ts";
import {
  BUCKETS,
  type HalfOpenRange,
  IDS_PER_BATCH,
  type JobInput,
  type MergeJob,
  type MergeResult,
  type StateBatch,
  type SuccessorBatch,
  type WrittenFile,
} from "./jobs.ts";

const FILE_PATTERN = /^(states|successors)-\d+\/[\da-f-]+\.parquet$/;
/** Small row groups let a job skip most of a file. */
const PARQUET_OPTIONS =
  "FORMAT parquet, COMPRESSION zstd, COMPRESSION_LEVEL 1, PARQUET_VERSION v2, ROW_GROUP_SIZE 16384";

const sqlString = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const sqlInRange = (column: string, [from, to]: HalfOpenRange): string =>
  `${column} >= ${Number(from)} AND ${column} < ${Number(to)}`;

export class ParquetStore {
  readonly #database: Database;
  readonly #folder: string;
  /** A column for each word of a state. */
  readonly #words: readonly string[];

  constructor(database: Database, folder: string, width: number) {
    this.#database = database;
    this.#folder = folder;
    this.#words = Array.from({ length: width }, (_, i) => `w${i}`);
  }

  /** Only the coordinator makes folders, so a late worker cannot bring back a search that is over. */
  async beginDepth(depth: number): Promise<void> {
    for (const kind of ["states", "successors"])
      await mkdir(join(this.#folder, `${kind}-${depth}`));
  }

  async endDepth(depth: number): Promise<void> {
    await rm(join(this.#folder, `successors-${depth}`), {
      recursive: true,
      force: true,
      maxRetries: 3,
    });
  }

  /** In the order of their ids. */
  async read(
    { files, rows }: JobInput,
    range: HalfOpenRange,
  ): Promise<StateBatch & Pick<SuccessorBatch, "parents">> {
    const [ids, parents, buckets, ...columns] = await this.#database.queryColumns(
      `SELECT id::DOUBLE, parent::DOUBLE, bucket, ${this.#words} FROM ${this.#scan(files)} WHERE ${sqlInRange("id", range)} ORDER BY id`,
    );
    this.#expect(rows, ids.length);
    const words = new Int32Array(rows * columns.length);
    columns.forEach((column, word) => {
      for (let row = 0; row < rows; row++) words[row * columns.length + word] = column[row];
    });
    if (buckets.some((bucket, row) => bucket !== this.#bucketOf(words, row)))
      throw this.#damaged("a state does not fit its hash");
    return { words, ids, parents };
  }

  async write(
    depth: number,
    batch: number,
    { words, parents }: SuccessorBatch,
  ): Promise<WrittenFile> {
    const width = this.#words.length;
    const columns: Column[] = [
      { name: "id", type: "DOUBLE", at: (row) => batch * IDS_PER_BATCH + row },
      { name: "parent", type: "DOUBLE", at: (row) => parents[row] },
      { name: "bucket", type: "INTEGER", at: (row) => this.#bucketOf(words, row) },
      ...this.#words.map(
        (name, i): Column => ({ name, type: "INTEGER", at: (row) => words[row * width + i] }),
      ),
    ];
    await this.#database.replaceTable("found", columns, parents.length);
    const { file } = await this.#save(`successors-${depth}`, "bucket");
    return { file, buckets: await this.#counted("bucket") };
  }

  /** States are compared word by word. Of equal successors the one with the least id also has the least parent. */
  async merge({ depth, buckets, successors, known, block }: MergeJob): Promise<MergeResult> {
    const rowsOf = ({ files }: JobInput) =>
      `(FROM ${this.#scan(files)} WHERE ${sqlInRange("bucket", buckets)})`;
    for (const input of known.rows === 0 ? [successors] : [successors, known]) {
      const [[rows]] = await this.#database.queryColumns(
        `SELECT count(*)::DOUBLE FROM ${rowsOf(input)}`,
      );
      this.#expect(input.rows, rows);
    }
    const distinct = `SELECT min(id) AS id, min(parent) AS parent, bucket, ${this.#words} FROM ${rowsOf(successors)} GROUP BY ALL`;
    const unknown = known.rows === 0 ? "" : `ANTI JOIN ${rowsOf(known)} USING (${this.#words})`;
    await this.#database.run(`CREATE OR REPLACE TABLE found AS FROM (${distinct}) ${unknown}`);
    const saved = await this.#save(`states-${depth}`, "id");
    return {
      ...saved,
      buckets: await this.#counted("bucket"),
      blocks: await this.#counted(`id // ${Number(block)}`),
    };
  }

  async #counted(by: string): Promise<[number, number][]> {
    const [keys, rows] = await this.#database.queryColumns(
      `SELECT (${by})::DOUBLE, count(*)::DOUBLE FROM found GROUP BY ALL`,
    );
    return Array.from(keys, (key, i) => [key, rows[i]]);
  }

  async #save(
    folder: string,
    order: string,
  ): Promise<{ readonly file: string; readonly bytes: number }> {
    const file = `${folder}/${randomUUID()}.parquet`;
    const rows = `SELECT id::BIGINT AS id, parent::BIGINT AS parent, bucket, ${this.#words} FROM found ORDER BY ${order}`;
    await this.#database.run(
      `COPY (${rows}) TO ${sqlString(this.#path(file))} (${PARQUET_OPTIONS})`,
    );
    // The machine may fail once it has answered.
    const handle = await open(this.#path(file), "r+");
    try {
      await handle.sync();
      return { file, bytes: (await handle.stat()).size };
    } finally {
      await handle.close();
    }
  }

  /** DuckDB reads a path as a pattern, and a folder `name=value` as a column. */
  #scan(files: readonly string[]): string {
    const patterns = files.map((file) => sqlString(this.#path(file).replace(/[*?[]/g, "[$&]")));
    return `read_parquet([${patterns}], hive_partitioning = false)`;
  }

  #path(file: string): string {
    if (!FILE_PATTERN.test(file)) throw new Error(`${JSON.stringify(file)} is no file of a search`);
    return join(this.#folder, file);
  }

  #bucketOf(words: Int32Array, row: number): number {
    return hashWords(words, row * this.#words.length, this.#words.length) & (BUCKETS - 1);
  }

  #expect(written: number, read: number): void {
    if (read !== written)
      throw this.#damaged(`${written} states were written, and ${read} are read`);
  }

  #damaged(how: string): Error {
    return new Error(`the store ${this.#folder} is damaged: ${how}`);
  }
}
