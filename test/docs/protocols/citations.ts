// Compares the table in citations.txt, which describes its own format, with a page and its specs.
import type { Topic } from "../../../specs/topics.ts";
import { findEntry } from "./entries.ts";
import { listRuleNumbers } from "./rules.ts";

interface Line {
  /** Actions, `ACTION.GUARD`, `init` or `rule N`. */
  readonly subjects: readonly string[];
  readonly citation: string;
}

const RULE_NUMBERS = /^\d+( \d+)*$/;

/** Splits a text at its lines `KEYWORD NAME`, and returns each name with the text under it. */
export const splitSections = (text: string, keyword: "page" | "spec"): [string, string][] =>
  text
    .split(new RegExp(`^${keyword} `, "m"))
    .slice(1)
    .map((section) => {
      const [name, ...lines] = section.split("\n");
      return [name, lines.join("\n")];
    });

/** Expands `vote(a b)` to `vote`, `vote.a` and `vote.b`. */
const expandSubject = (subject: string): string[] => {
  const [, action, guards] = /^(\w+)\((.+)\)$/.exec(subject) ?? [];
  if (action === undefined) return [subject];
  return [action, ...guards.split(" ").map((guard) => `${action}.${guard}`)];
};

const parseLines = (text: string): Line[] =>
  text
    .split("\n")
    .filter((line) => line.trim() !== "" && !line.startsWith("#"))
    .map((line) => {
      const [subjects, citation = ""] = line.trim().split(/: (.*)/);
      return { subjects: subjects.split(", ").flatMap(expandSubject), citation };
    });

const isAboutRule = ({ subjects }: Line): boolean => subjects[0].startsWith("rule ");

/** Constants switch actions and guards on, so this collects those of every instance. */
const listSubjects = (name: string): string[] => {
  const subjects = findEntry(name).instances.flatMap(({ spec }) =>
    Object.entries<{ guard?: unknown }>(spec.actions).flatMap(([action, { guard }]) => {
      const named = Object.keys(typeof guard === "function" ? {} : (guard ?? {}));
      const guards = named.filter((one) => !spec.boundConditions?.includes(one));
      return [action, ...guards.map((one) => `${action}.${one}`)];
    }),
  );
  return [...new Set(["init", ...subjects])];
};

const findLeftovers = (actual: readonly string[], listed: readonly string[]): string[] => [
  ...actual.filter((one) => !listed.includes(one)).map((one) => `${one} has no citation`),
  ...listed.filter((one) => !actual.includes(one)).map((one) => `${one} does not exist`),
];

const isValidCitation = ({ subjects, citation }: Line, rulesText: string): boolean => {
  const [, quotation] = /^"(.+)"$/.exec(citation) ?? [];
  if (quotation !== undefined) return rulesText.includes(quotation);
  if (citation === "start") return subjects.join() === "init";
  return RULE_NUMBERS.test(citation) || /^(environment$|(bound|variant), .)/.test(citation);
};

const isValidExemption = ({ citation }: Line, { specs }: Topic): boolean =>
  citation.startsWith("not checked, ") ||
  specs
    .flatMap(({ name }) => [name, ...findEntry(name).instances.map(({ target }) => target)])
    .some((name) => citation === `checked by ${name}`);

/** Returns what is wrong with a page's part of the table, given its section "The rules". */
export const findCitationProblems = (topic: Topic, rulesText: string, table: string): string[] => {
  const specs = splitSections(table, "spec").map(([name, text]) => ({
    name,
    lines: parseLines(text),
  }));
  const specProblems = specs.flatMap(({ name, lines }) => {
    if (!topic.specs.some((spec) => spec.name === name)) return [`${name} is no spec of this page`];
    const listed = lines.filter((line) => !isAboutRule(line)).flatMap(({ subjects }) => subjects);
    return findLeftovers(listSubjects(name), listed).map((problem) => `${name}: ${problem}`);
  });

  const lines = specs.flatMap((spec) => spec.lines);
  const invalid = lines.filter((line) =>
    isAboutRule(line) ? !isValidExemption(line, topic) : !isValidCitation(line, rulesText),
  );
  const rules = listRuleNumbers(rulesText).map((number) => `rule ${number}`);
  const cited = lines
    .filter(({ citation }) => RULE_NUMBERS.test(citation))
    .flatMap(({ citation }) => citation.split(" ").map((number) => `rule ${number}`));
  const exempt = lines.filter(isAboutRule).flatMap(({ subjects }) => subjects);

  return [
    ...specProblems,
    ...invalid.map(({ subjects, citation }) => `${subjects[0]} cannot cite: ${citation}`),
    ...findLeftovers(rules, [...cited, ...exempt]),
    ...exempt
      .filter((rule) => cited.includes(rule))
      .map((rule) => `${rule} is cited, so remove its own line`),
  ];
};
