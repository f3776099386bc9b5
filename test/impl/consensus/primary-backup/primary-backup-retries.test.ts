import { expect, test } from "vitest";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { serverCluster } from "../../kit/timed-cluster.ts";

test("the primary and the backup run the same command if a retry with a later time arrives", () => {
  const cluster = serverCluster(primaryBackup(keyValue), ["a", "b"]);
  cluster.start("a", "b");
  cluster.request("a", { type: "put", key: "warm-up", value: "" });
  const { primary, backup } = cluster.stateOf("a").view;
  const put = { type: "put", key: "lease", value: "mine", ttl: 60_000 };

  cluster.links[primary].loses = ({ type }) => type === "Accepted";
  cluster.submit(primary, put, 100, "~client");
  cluster.run(50);
  cluster.links[primary].loses = () => false;
  cluster.request(primary, put, 100, "~client");

  expect(cluster.stateOf(primary).machine.held.lease.value).toBe("mine");
  expect(cluster.stateOf(primary).machine).toEqual(cluster.stateOf(backup).machine);
});

test("the primary resends a backlog of several batches without waiting for further timers", () => {
  const cluster = serverCluster(primaryBackup(keyValue), ["a", "b"]);
  cluster.start("a", "b");
  cluster.request("a", { type: "put", key: "warm-up", value: "" });
  const { primary, backup } = cluster.stateOf("a").view;
  // A batch holds 4 MiB, so this takes four.
  const put = { type: "put", key: "k", value: "x".repeat(60_000) };

  cluster.links[backup].loses = ({ type }) => type === "Forward";
  for (let seq = 1; seq <= 240; seq++) cluster.submit(primary, put, seq, "~writer");
  cluster.run(50);
  expect(Object.keys(cluster.stateOf(primary).forwarded)).toHaveLength(240);
  cluster.links[backup].loses = () => false;
  cluster.run(150);

  expect(Object.keys(cluster.stateOf(primary).forwarded)).toHaveLength(0);
});
