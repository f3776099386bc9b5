import { dirname } from "node:path";
import { expect, test } from "vitest";
import { type FolderOperations, makeFolder } from "../../../../impl/runtime/wal/real-files.ts";

/** Tracks which folders exist, which would survive a power failure, and the calls made. */
class FakeFolders {
  readonly existing = new Set(["/", "/srv"]);
  readonly onDisk = new Set(this.existing);
  readonly calls: string[] = [];
  /** Calls until the process is killed. */
  callsLeft = Number.POSITIVE_INFINITY;
  unreadable = "";

  readonly folders: FolderOperations = {
    exists: async (folder) => this.existing.has(folder),
    make: async (folder) => {
      this.#call(`make ${folder}`);
      expect(this.onDisk).toContain(dirname(folder));
      this.existing.add(folder);
    },
    sync: async (folder) => {
      this.#call(`sync ${folder}`);
      if (folder === this.unreadable) throw Object.assign(new Error("no"), { code: "EACCES" });
      for (const one of this.existing) if (dirname(one) === folder) this.onDisk.add(one);
    },
  };

  #call(call: string): void {
    if (this.callsLeft-- <= 0) throw new Error("killed");
    this.calls.push(call);
  }
}

test("makeFolder makes each folder durable before creating the next inside it", async () => {
  const tree = new FakeFolders();
  await makeFolder("/srv/q/a", tree.folders);
  expect(tree.calls).toEqual([
    "sync /",
    "make /srv/q",
    "sync /srv",
    "make /srv/q/a",
    "sync /srv/q",
  ]);
  expect([...tree.onDisk]).toEqual(["/", "/srv", "/srv/q", "/srv/q/a"]);
});

test("after a kill at any call, a second makeFolder makes all folders durable", async () => {
  let kills = 0;
  for (let isKilled = true; isKilled; kills++) {
    const tree = new FakeFolders();
    tree.callsLeft = kills;
    isKilled = await makeFolder("/srv/q/r/a", tree.folders).then(
      () => false,
      () => true,
    );
    tree.callsLeft = Number.POSITIVE_INFINITY;
    await makeFolder("/srv/q/r/a", tree.folders);
    expect([...tree.onDisk]).toEqual(["/", "/srv", "/srv/q", "/srv/q/r", "/srv/q/r/a"]);
  }
  expect(kills).toBe(8);
});

test("an unreadable parent is tolerated for an existing folder, but not for a new one", async () => {
  const tree = new FakeFolders();
  tree.unreadable = "/";
  await makeFolder("/srv", tree.folders);
  tree.unreadable = "/srv";
  await expect(makeFolder("/srv/q", tree.folders)).rejects.toThrow("no");
});
