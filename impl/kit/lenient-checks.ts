// Checks for a protocol that has gained fields within one version: fields that are not declared pass.
import { z } from "zod";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import { createCalls } from "./client.ts";
import { formatIssues, type Schema, unionOf } from "./schema.ts";

const RANGE_ISSUE_CODES: readonly string[] = ["too_small", "too_big"];

/** Numbers of the wrong size are left to the protocol, which knows its limits and answers `refused`. */
const isRangeIssue = (issue: z.core.$ZodIssue): boolean =>
  RANGE_ISSUE_CODES.includes(issue.code) ||
  (issue.code === "invalid_type" && (issue.expected === "int" || "received" in issue));

export const createLenientChecks = (words: Pick<Schema, "messages" | "commands" | "results">) => {
  const [messages, commands, results] = [words.messages, words.commands, words.results].map((all) =>
    z.compile(unionOf(all, z.object)),
  );
  /** Why the value is no command, if it is none. */
  const malformed = (value: unknown): string | undefined => {
    const { error } = commands.safeParse(value);
    return error === undefined || error.issues.every(isRangeIssue)
      ? undefined
      : `not a command: ${formatIssues(error, value)}`;
  };
  return {
    malformed,
    isMessage: (value: unknown): boolean => messages.safeParse(value).success,
    isResult: (value: unknown): boolean => results.safeParse(value).success,
    /** A method for each command. A node turns a malformed one away without details, so these are added here. */
    calls: (request: (command: never) => Promise<unknown>): object =>
      createCalls({ schema: words }, (command) =>
        request(command as never).catch((error: unknown) => {
          const why = malformed(command);
          const isRefused =
            why !== undefined && error instanceof RequestFailed && error.outcome === "not-sent";
          throw isRefused ? new RequestFailed(error.seq, "refused", why) : error;
        }),
      ),
  };
};
