// The program of the child process that checks one history. child-process.ts starts it.
import { tuneForSearch } from "../../../impl/cli/v8-flags.ts";
import { checkFile } from "./check-file.ts";
import type { ChildMessage } from "./child-process.ts";

const send = (message: ChildMessage): void => void process.send?.(message);

const { file, flags } = JSON.parse(process.argv[2]);
try {
  send({ result: await tuneForSearch(checkFile)(file, flags, (progress) => send({ progress })) });
} catch (error) {
  const { name, message, stack } = error as Error;
  send({ error: { name, message, stack } });
}
