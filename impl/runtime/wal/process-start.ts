import { execFile } from "node:child_process";
import { promisify } from "node:util";

/** `ps` reports whole seconds, and the clock may have been adjusted a little. */
const CLOCK_TOLERANCE_MS = 5_000;

/**
 * Whether the process that had this id at `timeMs` may still run. A process that started later has only reused the id.
 * If `ps` cannot tell, the answer is true.
 */
export const mayStillRun = async (pid: number, timeMs: number): Promise<boolean> => {
  if (!processExists(pid)) return false;
  try {
    const { stdout } = await promisify(execFile)(
      "/bin/ps",
      ["-o", "stat=", "-o", "lstart=", "-p", String(pid)],
      {
        env: { LC_ALL: "C", TZ: "UTC" },
      },
    );
    const [state, ...started] = stdout.trim().split(/\s+/);
    const isZombie = state.startsWith("Z");
    const startedLater = Date.parse(`${started.join(" ")} UTC`) > timeMs + CLOCK_TOLERANCE_MS;
    return !isZombie && !startedLater;
  } catch {
    return processExists(pid);
  }
};

const processExists = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
};
