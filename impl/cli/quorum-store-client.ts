// `quorate get` and `quorate put`: the clients of the quorum store.
import { match, P } from "ts-pattern";
import type { QuorumStore } from "../replication/quorum-store/protocol.ts";
import { store } from "../replication/quorum-store/store.ts";
import { isBound, isResult } from "../replication/quorum-store/validation.ts";
import type { GetFlags, PutFlags } from "./node-options.ts";
import { printToStderr } from "./output.ts";
import { EXIT_DONE, EXIT_NOT_DONE, EXIT_UNKNOWN, printResult, sendRequest } from "./request.ts";
import { printStoredValue } from "./stored-value.ts";

export const getCommand = async ([key]: readonly string[], flags: GetFlags): Promise<number> => {
  const command: QuorumStore["command"] = {
    type: "get",
    key,
    ...(flags.read === undefined ? {} : { r: flags.read }),
    ...(flags.write === undefined ? {} : { w: flags.write }),
    // Commander sets `writeBack` to true if the flag is absent. Then the node's setting applies.
    ...(flags.writeBack === false ? { writeBack: false } : {}),
  };
  const answer = await sendRequest<QuorumStore>({ core: store, command, isResult }, flags);
  const [status, text] = match(answer)
    .with({ type: "value", value: P.string }, ({ value }) => [EXIT_DONE, value] as const)
    .with({ type: "value" }, () => [EXIT_NOT_DONE, `${JSON.stringify(key)} has no value`] as const)
    .with({ type: "refused" }, ({ why }) => [EXIT_NOT_DONE, `refused: ${why}`] as const)
    .with(
      { type: P.union("unavailable", "unknown") },
      ({ why }) => [EXIT_UNKNOWN, `no answer: ${why}`] as const,
    )
    .with({ type: "no-answer" }, ({ why }) => [EXIT_UNKNOWN, why] as const)
    .otherwise(({ type }) => [EXIT_UNKNOWN, `unexpected answer to a get: ${type}`] as const);
  return printResult(status, text, { key, ...answer }, flags, printStoredValue);
};

export const putCommand = async (
  [key, value]: readonly string[],
  flags: PutFlags,
): Promise<number> => {
  const command: QuorumStore["command"] = {
    type: "put",
    key,
    value,
    ...(flags.read === undefined ? {} : { r: flags.read }),
    ...(flags.write === undefined ? {} : { w: flags.write }),
  };
  const answer = await sendRequest<QuorumStore>({ core: store, command, isResult, isBound }, flags);
  // Most scripts that choose a small quorum never call `cas`, so only a person is told.
  if (
    answer.type === "written" &&
    answer.minRead !== undefined &&
    !flags.json &&
    process.stderr.isTTY
  )
    printToStderr(
      `quorate: so few nodes are known to have this write that a cas may miss it and erase it; give a cas on this key --r ${answer.minRead}, or leave out --write\n`,
    );
  const [status, text] = match(answer)
    .with(
      { type: "written" },
      ({ version }) =>
        [EXIT_DONE, `written, as version ${version.counter} by ${version.node}`] as const,
    )
    .with(
      { type: P.union("unavailable", "refused") },
      ({ why }) => [EXIT_NOT_DONE, `not written: ${why}`] as const,
    )
    .with(
      { type: "unknown" },
      ({ why }) =>
        [EXIT_UNKNOWN, `outcome unknown: ${why}; the value may be written now or later`] as const,
    )
    .with({ type: "no-answer" }, ({ why }) => [EXIT_UNKNOWN, why] as const)
    .otherwise(({ type }) => [EXIT_UNKNOWN, `unexpected answer to a put: ${type}`] as const);
  return printResult(status, text, { key, ...answer }, flags);
};
