// The stores with quorums refuse a change of quorums that would give stale reads, and no other.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type RunningService, withService } from "./any-service.ts";
import { sleep } from "./virtual-clock.ts";

const restart = async (
  service: RunningService,
  ids: string,
  read: number,
  write: number,
  others = {},
) => {
  for (const id of ids) await service.stop(id);
  const config = { read, write, ...others };
  await Promise.all([...ids].map((id) => service.start(id, undefined, { config })));
  await sleep(3_000);
};

/** The nodes have the default quorums, and c lacks the latest write. All are stopped. */
const withMissedWrite = (body: (service: RunningService) => Promise<void>) => () =>
  withService("quorum-store", "abc", async (service) => {
    await service.stop("c");
    await service.nodes.a.put({ key: "colour", value: "green" });
    for (const id of "ab") await service.stop(id);
    await body(service);
  });

const MISSES_A_WRITE = /^read: 1 could miss a write that only 2 of the 3 nodes stored/;

test(
  "a smaller read is refused until the node has caught up under the larger write",
  withMissedWrite(async (service) => {
    await expect(restart(service, "c", 1, 3)).rejects.toThrow(
      /read 2 and write 3.*Change the quorums/,
    );
    await expect(restart(service, "c", 1, 2)).rejects.toThrow(MISSES_A_WRITE);
    await restart(service, "ac", 2, 3);
    await expect(restart(service, "c", 1, 3)).rejects.toThrow(MISSES_A_WRITE);
    await restart(service, "abc", 2, 3, { catchUp: false });
    await expect(restart(service, "c", 1, 3)).rejects.toThrow(MISSES_A_WRITE);
    await restart(service, "abc", 2, 3);
    await restart(service, "abc", 1, 3);
    expect((await service.nodes.c.get({ key: "colour" })).value).toBe("green");
  }),
);

test(
  "a folder that has saved no quorums must catch up before its read becomes smaller",
  withMissedWrite(async (service) => {
    rmSync(join(service.folderOf("c"), ".quorums.json"));
    await restart(service, "c", 2, 3);
    await expect(restart(service, "c", 1, 3)).rejects.toThrow(MISSES_A_WRITE);
    await restart(service, "abc", 2, 3);
    await restart(service, "abc", 1, 3);
    expect((await service.nodes.c.get({ key: "colour" })).value).toBe("green");
  }),
);

test(
  "a catch-up does not count while a peer still has the smaller write",
  withMissedWrite(async (service) => {
    await restart(service, "ab", 2, 2);
    await restart(service, "c", 2, 3);
    for (const id of "ab") await service.stop(id);
    await expect(restart(service, "c", 1, 3)).rejects.toThrow(MISSES_A_WRITE);
  }),
);

test(
  "a node does not start beside a peer whose reads or writes it does not overlap",
  withMissedWrite(async (service) => {
    await restart(service, "abc", 2, 3);
    await restart(service, "abc", 1, 3);
    await expect(restart(service, "a", 2, 2)).rejects.toThrow(/^write: node . runs with read 1/);
    await service.stop("c");
    await restart(service, "ab", 2, 2);
    await expect(restart(service, "c", 1, 3)).rejects.toThrow(/^read: node . runs with read 2/);
    await restart(service, "c", 2, 2);
  }),
);

test(
  "quorums that do not overlap stay the operator's choice",
  withMissedWrite(async (service) => {
    await restart(service, "abc", 2, 1);
    for (let i = 0; i < 2; i++) await restart(service, "abc", 1, 1);
    await restart(service, "abc", 2, 2);
    expect((await service.nodes.c.get({ key: "colour" })).value).toBe("green");
  }),
);

test("the sloppy quorum store refuses another placement, also in a folder that had saved none", () =>
  withService("sloppy-quorum", "abc", async ({ start, stop, folderOf }) => {
    const restartC = async (config: object) => {
      await stop("c");
      await start("c", undefined, { config });
    };
    await expect(restartC({ copies: 1 })).rejects.toThrow(/^copies: .* with 3, not with 1/);
    await expect(restartC({ centres: "c=west" })).rejects.toThrow(/^centres: .*other replicas/);
    writeFileSync(join(folderOf("c"), ".settings.json"), '{ "--peers": "a,b,c" }');
    await restartC({ centres: "a=east,b=east,c=east" });
    await restartC({ centres: "c=east,b=east,a=east" });
    await expect(restartC({})).rejects.toThrow(/^centres: /);
  }));
