// Validation for a protocol that gained fields without a new version. Unlike the kit's strict
// checks, these accept undeclared fields.

import { z } from "zod";
import { RequestFailed } from "../runtime/tcp/request-failed.ts";
import { rejectUnknownOptions } from "../runtime/unknown-options.ts";
import { createCalls } from "./client.ts";
import { formatIssues, type Schema, unionOf } from "./schema.ts";

const RANGE_ISSUE_CODES: readonly string[] = ["too_small", "too_big"];

/** Out-of-range values are left to the protocol, which knows its limits and answers `refused`. */
const isRangeIssue = (issue: z.core.$ZodIssue): boolean =>
  RANGE_ISSUE_CODES.includes(issue.code) ||
  (issue.code === "invalid_type" && (issue.expected === "int" || "received" in issue));

/**
 * Creates a protocol's `checks` that accept undeclared fields, so that it can gain fields without a
 * new version.
 */
export const createLenientChecks = (schema: Pick<Schema, "messages" | "commands" | "results">) => {
  const [messages, commands, results] = [schema.messages, schema.commands, schema.results].map(
    (variants) => z.compile(unionOf(variants, z.object)),
  );
  /** Returns why a value is not a command, or undefined if it is one. */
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
    /**
     * Creates a method per command. A node ignores a misspelt field, and rejects a bad command without
     * details, so these methods check both.
     */
    calls: (request: (command: never) => Promise<unknown>): object =>
      createCalls({ schema }, async (command, options) => {
        const { type, ...fields } = command;
        rejectUnknownOptions(fields, Object.keys(schema.commands[type]));
        rejectUnknownOptions(options, []);
        return request(command as never).catch((error: unknown) => {
          const why = malformed(command);
          const isRefused =
            why !== undefined && error instanceof RequestFailed && error.outcome === "not-sent";
          throw isRefused ? new RequestFailed(error.seq, "refused", why) : error;
        });
      }),
  };
};
