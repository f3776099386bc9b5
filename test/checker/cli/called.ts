// Calls the built command line in this process: what it prints and its exit status are those of a process, without the second that
// one takes to start. A module that was loaded stays loaded, so a file that changes between two calls needs `quorate`.
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { builtCommand } from "../../build.setup.ts";
import { ENVIRONMENT, type Ended, type Environment } from "./quorate.ts";

const setEnvironment = (values: Environment) => {
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
};

/** Collects what is written to a stream until it is released. */
const caught = (stream: NodeJS.WriteStream) => {
  const { write } = stream;
  let text = "";
  stream.write = ((chunk: string | Uint8Array, ...rest: unknown[]) => {
    text += typeof chunk === "string" ? chunk : Buffer.from(chunk).toString();
    const done = rest.at(-1);
    if (typeof done === "function") done();
    return true;
  }) as typeof write;
  return () => {
    stream.write = write;
    return text;
  };
};

/** In a folder, and with these variables beside the usual ones. One call at a time. */
export const calledWith = async (
  environment: Environment,
  cwd: string,
  ...args: string[]
): Promise<Ended> => {
  const { run } = await import(pathToFileURL(join(dirname(builtCommand), "program.js")).href);
  const [folder, console] = [process.cwd(), globalThis.console];
  const changed = { ...ENVIRONMENT, ...environment };
  const before = Object.fromEntries(Object.keys(changed).map((name) => [name, process.env[name]]));
  process.chdir(cwd);
  setEnvironment(changed);
  const [stdout, stderr] = [caught(process.stdout), caught(process.stderr)];
  const ended = (status: number): Ended => {
    process.chdir(folder);
    setEnvironment(before);
    globalThis.console = console;
    return { status, stdout: stdout(), stderr: stderr() };
  };
  try {
    return ended(await run(args));
  } catch (error) {
    ended(2);
    throw error;
  }
};

export const called = (cwd: string, ...args: string[]): Promise<Ended> =>
  calledWith({}, cwd, ...args);
