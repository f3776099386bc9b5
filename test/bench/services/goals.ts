// Compares Raft with etcd. A machine's speed varies, so both clusters stay up and take the load
// alternately.
import { type Measurement, measure } from "./measure.ts";
import { type Service, sum } from "./service.ts";

/** The numbers of concurrent puts at which Raft has goals. */
export const COMPARED_IN_FLIGHT: readonly number[] = [64, 512];
const TURNS = 8;

const measurePuts = async (
  service: Service,
  inFlight: number,
  seconds: number,
): Promise<Measurement> =>
  measure(service, { operation: "put", inFlight, seconds, at: [(await service.leader()) ?? 0] });

const mean = (all: readonly Measurement[], figure: "rate" | "cpu" | "syncs"): number =>
  sum(all.map((one) => one[figure])) / all.length;

/** Both services must already be warmed up. */
export const measureGoals = async (
  raft: Service,
  etcd: Service | undefined,
  seconds: number,
): Promise<string[]> => {
  const lines: string[] = [];
  for (const inFlight of [1, ...COMPARED_IN_FLIGHT]) {
    const [ours, theirs]: Measurement[][] = [[], []];
    for (let turn = 0; turn < TURNS; turn++) {
      ours.push(await measurePuts(raft, inFlight, seconds));
      if (etcd) theirs.push(await measurePuts(etcd, inFlight, seconds));
    }
    const about = `raft, 3 nodes, ${inFlight} in flight:`;
    // A single request shares its fsync with no other, so the goals do not apply to it.
    const formatGoal = (goal: string, holds: boolean): string =>
      inFlight === 1 ? "" : `; ${goal}: ${holds ? "met" : "MISSED"}`;
    const perSync = mean(ours, "rate") / mean(ours, "syncs");
    lines.push(
      `${about} ${perSync.toFixed(1)} puts an fsync${formatGoal("at least 10", perSync >= 10)}`,
    );
    if (!etcd) continue;
    const [rate, cpu] = (["rate", "cpu"] as const).map(
      (figure) => mean(ours, figure) / mean(theirs, figure),
    );
    const turns = ours.map((one, turn) => one.rate / theirs[turn].rate);
    const range = `${Math.min(...turns).toFixed(1)} to ${Math.max(...turns).toFixed(1)} in ${TURNS} turns`;
    const times = `${mean(ours, "cpu").toFixed(0)} µs against ${mean(theirs, "cpu").toFixed(0)} µs`;
    lines.push(
      `${about} ${rate.toFixed(2)} times etcd's puts (${range})${formatGoal("at least 4", rate >= 4)}`,
      `${about} ${cpu.toFixed(2)} of etcd's CPU a put (${times})${formatGoal("at most 1", cpu <= 1)}`,
    );
  }
  return lines;
};
