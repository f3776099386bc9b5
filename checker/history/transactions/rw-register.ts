/**
 * Dependencies of transactions that read and write registers. A value names its write, but nothing shows the order of all versions:
 * a transaction that read a version and wrote the next tells of two of them, and the initial version comes first.
 *
 * Source: Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", VLDB 14(3), 2020.
 */
import { SpecError } from "../../../specs/language/spec-error.ts";
import { type Operation, toCanonicalText } from "../operation.ts";
import {
  addRealTimeOrder,
  DefaultMap,
  type Dependencies,
  DependencyBuilder,
  type DirectAnomaly,
  type InferenceOptions,
  KIND,
} from "./dependencies.ts";
import { parseSteps } from "./steps.ts";

interface Write {
  readonly by: Operation;
  readonly value: string;
  /** The version that the same transaction had found before. */
  readonly after: string | undefined;
}

class RegisterHistory {
  readonly readers = new Map<string, Operation[]>();
  /** All writes, by value; the last of each transaction are versions that others may see. */
  readonly writes = new Map<string, Write>();
  readonly versions = new Map<Operation, Write>();
}

/** Infers the dependencies of an `rw-register` history. */
export const inferRegisterDependencies = (
  operations: readonly Operation[],
  options: InferenceOptions,
): Dependencies => {
  const initial = toCanonicalText(options.initial);
  const keys = new DefaultMap(() => new RegisterHistory());
  const mistakes: DirectAnomaly[] = [];
  for (const by of operations) collectSteps(by, keys, options, mistakes);
  const seen = new Set(
    [...keys.values()].flatMap(({ readers, writes }) =>
      [...readers.keys()].map((value) => writes.get(value)?.by),
    ),
  );
  // A transaction that timed out has committed if any of its writes was read. Otherwise it may have aborted, which breaks no level.
  const took = new DependencyBuilder(
    operations.filter(
      (each) => each.outcome === "ok" || (each.outcome === "info" && seen.has(each)),
    ),
  );
  const effective = new Set(took.transactions);
  for (const [name, key] of keys) {
    for (const [value, [reader]] of key.readers) {
      if (value === initial || key.writes.has(value)) continue;
      const why = `${value} was read from ${name}, and nobody wrote it`;
      mistakes.push({
        anomaly: "unwritten",
        why,
        severity: "always",
        operations: [reader],
        key: name,
      });
    }
  }
  for (const mistake of mistakes) took.anomalies.push(mistake);
  // If reads may be dirty, they say nothing about the order of versions.
  if (!options.allowsDirtyReads)
    for (const [name, key] of keys) addEdges(took, name, key, effective, initial);
  return took;
};

/** Records the reads and writes of one transaction, and the mistakes that it shows on its own. */
const collectSteps = (
  by: Operation,
  keys: DefaultMap<RegisterHistory>,
  { locate: place, initial }: InferenceOptions,
  mistakes: DirectAnomaly[],
): void => {
  const lastRead = new Map<string, string>();
  for (const { does, key: name, value } of parseSteps(by, "rw-register", place)) {
    const key = keys.getOrCreate(name);
    const text = toCanonicalText(value);
    const report = (anomaly: string, why: string, severity: DirectAnomaly["severity"]) =>
      mistakes.push({ anomaly, why, severity, operations: [by], key: name });
    if (does === "write") {
      if (text === toCanonicalText(initial))
        throw new SpecError(
          `${place(by.lines[0])}: ${text} is written to ${name}, but it is also the initial value, so a read of it could come from either. Write another value.`,
        );
      const before = key.writes.get(text);
      if (before)
        throw new SpecError(
          `${place(by.lines[0])}: ${text} is written to ${name} a second time, after line ${before.by.lines[0]}. The values of a key must differ, so that each can be followed.`,
        );
      if (key.readers.get(text)?.at(-1) === by)
        report(
          "future read",
          `a transaction read ${text} from ${name} before it wrote it`,
          "always",
        );
      const write = { by, value: text, after: lastRead.get(name) };
      key.writes.set(text, write);
      key.versions.set(by, write);
      continue;
    }
    if (by.outcome !== "ok") continue;
    const own = key.versions.get(by);
    if (own) {
      if (own.value !== text)
        report(
          "internal",
          `a transaction does not see what it has itself written to ${name}`,
          "always",
        );
      continue;
    }
    const earlier = lastRead.get(name) ?? text;
    if (earlier !== text)
      report(
        "non-repeatable read",
        `a transaction read ${earlier} and then ${text} from ${name}`,
        "atomic",
      );
    lastRead.set(name, text);
    const readers = key.readers.get(text) ?? [];
    if (readers.at(-1) !== by) readers.push(by);
    key.readers.set(text, readers);
  }
};

const addEdges = (
  took: DependencyBuilder,
  name: string,
  { readers, writes, versions }: RegisterHistory,
  effective: ReadonlySet<Operation>,
  initial: string,
): void => {
  const followers = new Map<string, Write[]>();
  const follow = (version: string, write: Write) => {
    const others = followers.get(version) ?? [];
    others.push(write);
    followers.set(version, others);
  };
  const visible = [...versions.values()].filter(({ by }) => effective.has(by));
  // Whatever follows another version comes after the initial one by way of it.
  for (const write of visible) follow(write.after ?? initial, write);
  took.addUnordered(
    name,
    readers.get(initial) ?? [],
    new Map(visible.map(({ by, value }) => [by, readers.get(value) ?? []])),
  );

  for (const [value, by] of readers) {
    const write = writes.get(value);
    if (write) reportUncommittedRead(took, name, write, versions, by);
    if (write) took.addAll(KIND.wr, [write.by], by, name);
    const next = (followers.get(value) ?? []).map((each) => each.by);
    took.addAll(KIND.rw, by, next, name);
  }
  for (const [value, after] of followers) {
    const write = writes.get(value);
    if (write)
      took.addAll(
        KIND.ww,
        [write.by],
        after.map(({ by }) => by),
        name,
      );
    reportLostUpdate(took, name, value, after);
  }

  const inTime = visible.toSorted((one, other) => one.by.start - other.by.start);
  addRealTimeOrder(
    inTime.map(({ by }) => by),
    (from, to) => {
      took.add(KIND.overwrote, inTime[from].by, inTime[to].by, name);
      for (const reader of readers.get(inTime[from].value) ?? [])
        took.add(KIND.missed, reader, inTime[to].by, name);
    },
  );
};

const reportUncommittedRead = (
  took: DependencyBuilder,
  key: string,
  { by, value }: Write,
  versions: RegisterHistory["versions"],
  readers: readonly Operation[],
): void => {
  const other = readers.find((reader) => reader !== by);
  if (!other) return;
  const common = { severity: "committed", operations: [by, other], key } as const;
  if (by.outcome === "fail")
    took.anomalies.push({
      ...common,
      anomaly: "dirty read",
      why: `${value} was read from ${key}, and its transaction failed`,
    });
  else if (versions.get(by)?.value !== value)
    took.anomalies.push({
      ...common,
      anomaly: "intermediate read",
      why: `${key} was read in the middle of a transaction`,
    });
};

/** Two transactions read the same version and wrote the next: whichever was first, the other had not seen it. */
const reportLostUpdate = (
  took: DependencyBuilder,
  key: string,
  value: string,
  after: readonly Write[],
): void => {
  const [one, other] = after.filter((write) => write.after === value);
  if (!other) return;
  const why = `two transactions read ${value} from ${key}, and each wrote the next version`;
  took.anomalies.push({
    anomaly: "lost update",
    why,
    severity: "atomic",
    operations: [one.by, other.by],
    key,
  });
};
