/**
 * Shadow copy: a file is replaced as a whole, although the machine may crash at any time.
 *
 * A program writes the new content to a second file, and then renames it over the first. Readers of the path see either the
 * old content or the new. But the operating system keeps writes in its cache, and writes them to disk later and in any order.
 * So the program must sync the new file before the rename, and sync the folder, which contains the name, before it reports
 * success.
 *
 * Source:     Saltzer and Kaashoek, "Principles of Computer System Design", 2009, chapter 9, on shadow copies; Pillai et al.,
 *             "All File Systems Are Not Created Equal", OSDI 2014, on what file systems guarantee.
 * Simplified: A file has two blocks. A rename reaches the disk in one step, as on a journaling file system. Each save uses a
 *             new file, whose number identifies the content.
 */
import { ghost, mapOf, optional, range, record, setOf, spec } from "../language/index.ts";

export const shadowCopy = (constants: { saves: number }) => {
  /** File 0 has the initial content, and each save creates a new file. */
  const File = range(0, constants.saves);
  const Block = range(1, 2);

  return spec({
    name: "shadow-copy",

    state: {
      /** The blocks that have been written, as programs see them and as they are on disk. */
      file: mapOf(File, record({ cache: setOf(Block), disk: setOf(Block) })),
      /** The file to which the name refers. */
      folder: record({ cache: File, disk: File }),
      /** The save in progress, and the latest one. */
      saving: optional(File),
      latest: File,
      history: ghost({ acknowledged: File }),
    },

    init: {
      file: (f) => ({ cache: f === 0 ? Block : [], disk: f === 0 ? Block : [] }),
      folder: { cache: 0, disk: 0 },
      saving: null,
      latest: 0,
      history: { acknowledged: 0 },
    },

    actions: {
      begin: {
        guard: (s) => s.saving === null && s.latest < constants.saves,
        withoutBound: (s) => s.saving === null,
        effect: (s) => {
          s.latest += 1;
          s.saving = s.latest;
        },
      },

      write: {
        params: { f: File, block: Block },
        guard: (s, { f, block }) => s.saving === f && !s.file[f].cache.has(block),
        effect: (s, { f, block }) => {
          s.file[f].cache.add(block);
        },
      },

      rename: {
        params: { f: File },
        guard: {
          saved: (s, { f }) => s.saving === f && s.folder.cache !== f && s.file[f].cache.size === Block.size,
          /** After fsync of the file. */
          fileOnDisk: (s, { f }) => s.file[f].disk.size === Block.size,
        },
        effect: (s, { f }) => {
          s.folder.cache = f;
        },
      },

      acknowledge: {
        params: { f: File },
        guard: {
          renamed: (s, { f }) => s.saving === f && s.folder.cache === f,
          /** After fsync of the folder. */
          folderOnDisk: (s, { f }) => s.folder.disk === f,
        },
        effect: (s, { f }) => {
          s.saving = null;
          s.history.acknowledged = f;
        },
      },

      // The operating system writes its cache to disk, on fsync and at any other time.

      writeBackFile: {
        params: { f: File, block: Block },
        guard: (s, { f, block }) => s.file[f].cache.has(block) && !s.file[f].disk.has(block),
        effect: (s, { f, block }) => {
          s.file[f].disk.add(block);
        },
      },

      writeBackFolder: {
        guard: (s) => s.folder.disk !== s.folder.cache,
        effect: (s) => {
          s.folder.disk = s.folder.cache;
        },
      },

      crash: {
        role: "fault",
        environment: true,
        effect: (s) => {
          for (const f of File) s.file[f].cache.assign(s.file[f].disk);
          s.folder.cache = s.folder.disk;
          s.saving = null;
        },
      },
    },

    derived: {
      /** The content that a program would read if it opened the file by its name. */
      readerFinds: (s) => `file ${s.folder.cache}, ${s.file[s.folder.cache].cache.size} of ${Block.size} blocks`,
    },

    invariants: {
      /** A reader always finds a complete file. */
      whole: (s) => s.file[s.folder.cache].cache.size === Block.size,

      /** An acknowledged save is never lost. */
      durable: (s) => s.folder.cache >= s.history.acknowledged,
    },

    witnesses: {
      /** Every save is reported as done. */
      replaced: (s) => s.history.acknowledged === constants.saves,

      /** Readers see a save that a crash would still undo. */
      seenBeforeDurable: (s) => s.folder.cache > s.folder.disk,

      /** A crash has undone a save that was not yet acknowledged. */
      undone: (s) => s.saving === null && s.folder.cache < s.latest,
    },

    terminal: (s) => s.saving === null && s.latest === constants.saves,
  });
};
