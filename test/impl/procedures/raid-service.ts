// A RAID array as a service. Its one "node" is the process that has the array open.
import { setTimeout as sleep } from "node:timers/promises";
import type { Disk, Disks } from "../../../impl/storage/disks.ts";
import { createRaid, openRaid } from "../../../impl/storage/raid/raid.ts";
import type { RaidLevel } from "../../../impl/storage/raid/raid-format.ts";
import { FakeDisks } from "../storage/fake-disks.ts";
import type { Service } from "./service.ts";

export const FILES = { disks: ["disk1", "disk2", "disk3", "disk4"], journal: "journal" };
const BLOCKS = 6;
const BLOCK_BYTES = 128;
const SLOW_DISK = "disk2";
const SLOW_SYNC_MS = 5;

/** The virtual clock seeds `Math.random`. */
const choose = (bound: number) => Math.floor(Math.random() * bound);

/** Each key is one bit, so that blocks are overwritten often and still show every lost write. */
const locateKey = (key: string) => {
  const number = Number(key.slice(1));
  const bit = Math.floor(number / BLOCKS);
  return { block: number % BLOCKS, byte: bit >> 3, mask: 1 << (bit & 7) };
};

const addSlowDisk = (disks: Disks): Disks => {
  const delay = (path: string, disk: Disk): Disk =>
    path === SLOW_DISK ? { ...disk, sync: () => sleep(SLOW_SYNC_MS).then(disk.sync) } : disk;
  return {
    create: async (path) => delay(path, await disks.create(path)),
    open: (path) => disks.open(path).then((disk) => disk && delay(path, disk)),
  };
};

/** Every stop is a power failure, which tears the writes that are not synced. */
export const createRaidService = (): Service => {
  let disks = new FakeDisks();
  return {
    start: async ({ config }) => {
      const { level } = config as { level: RaidLevel };
      const options = { ...FILES, level, blocks: BLOCKS, blockSize: BLOCK_BYTES };
      const open = disks.files.size === 0 ? createRaid : openRaid;
      const raid = await open(options, addSlowDisk(disks));
      return {
        raid,
        disks,
        ended: new Promise(() => {}),
        status: () => ({ alarms: raid.lost }),
        close: () => {
          disks = disks.powerFailed(choose);
        },
      };
    },
    write: async (node, key) => {
      const { block, byte, mask } = locateKey(key);
      const bytes = await node.raid.read(block);
      bytes[byte] |= mask;
      await node.raid.write(block, bytes);
      // A write that ends after the power has failed was never acknowledged.
      return node.disks === disks;
    },
    read: async ({ raid }, keys) => {
      const blocks = await Promise.all(Array.from({ length: BLOCKS }, (_, i) => raid.read(i)));
      return keys.filter((key) => {
        const { block, byte, mask } = locateKey(key);
        return (blocks[block][byte] & mask) !== 0;
      });
    },
  };
};
