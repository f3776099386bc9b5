// Explains why a history violates an isolation level: prints the cycle with its transactions, keys and dependency types.
import { explain } from "../language/index.ts";
import type { Dependency, TransactionHistory, VersionRead } from "./dependencies.ts";

type Names<T> = Pick<TransactionHistory<T, unknown>, "nameOf">;

/** Turns `writeSkew` into `write skew`. */
const words = (name: string): string => name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

const edgeText = <T, K>({ kind, from, to, key, scanned }: Dependency<T, K>, { nameOf }: Names<T>): string => {
  const [one, other, what] = [nameOf(from), nameOf(to), String(key)];
  if (kind === "time") return `${one} committed before ${other} began (time)`;
  if (kind === "ww") return `${one} wrote ${what}, and ${other} overwrote it (ww)`;
  if (kind === "wr") return `${one} wrote ${what}, and ${other} ${scanned ? "found it in a scan" : "read it"} (wr)`;
  return scanned
    ? `${one} scanned for rows, and ${other} wrote ${what} after that (rw)`
    : `${one} read ${what}, and ${other} overwrote what it had read (rw)`;
};

/** Formats a cycle as `t1 -rw(x)-> t2 -rw(y)-> t1`. */
const cycleText = <T, K>(cycle: readonly Dependency<T, K>[], { nameOf }: Names<T>): string =>
  [
    nameOf(cycle[0].from),
    ...cycle.map(({ kind, key, to }) => `-${kind}${key === undefined ? "" : `(${String(key)})`}-> ${nameOf(to)}`),
  ].join(" ");

export const explainCycle = <T, K>(names: Names<T>, cycle: readonly Dependency<T, K>[], anomaly: string | undefined): void =>
  explain(() =>
    [
      `${anomaly === undefined ? "a cycle of dependencies" : words(anomaly)}: ${cycleText(cycle, names)}`,
      ...cycle.map((edge) => `  ${edgeText(edge, names)}`),
    ].join("\n"),
  );

export const explainDependency = <T, K>(names: Names<T>, edge: Dependency<T, K>): void =>
  explain(() => `not in the order promised, where ${names.nameOf(edge.to)} comes first: ${edgeText(edge, names)}`);

export const explainDirtyRead = <T, K>({ nameOf }: Names<T>, { id, key, from }: VersionRead<T, K> & { id: T }): void =>
  explain(
    () => `dirty read: ${nameOf(id)} read ${String(key)} from ${nameOf(from!)} and committed, and ${nameOf(from!)} aborted`,
  );
