// A spare resends its clients' writes by itself, so one refusal does not end a request.
import { expect, test } from "vitest";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { serverCluster } from "../../kit/timed-cluster.ts";

const IDS = ["a", "b", "c"];

test("a spare holds back the refusal of a new session while another copy is unanswered", () => {
  const cluster = serverCluster(primaryBackup(keyValue), IDS);
  for (const id of IDS) cluster.options[id] = { maxSessions: 3, evictSessions: false };
  cluster.start(...IDS);
  cluster.run(3_000);
  const [primary, spare] = ["primary", "spare"].map(
    (role) => IDS.find((id) => cluster.statusOf(id).role === role) as string,
  );
  const put = { type: "put", key: "k", value: "v" };
  for (const session of ["~1", "~2", "~3"]) cluster.request(primary, put, 1, session);

  const replies = cluster.submit(spare, put as never, 1, "~4");
  const position = cluster.network.findIndex(({ message }) => message.type === "Ask");
  const [delayed] = cluster.network.splice(position, 1);
  cluster.run(1_000);
  expect(replies).toEqual([]);

  cluster.deliver(delayed);
  cluster.run(100);
  expect(replies).toMatchObject([{ isOnArrival: true, canRetry: false }]);
});
