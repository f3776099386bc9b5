// A resource manager in memory that can lose a commit, or prepare work too late.

/** It refuses the work "unicorn". Each piece of work must be unique. */
export const createFallibleDatabase = () => {
  const prepared = new Map<string, string>();
  const namesByWork = new Map<string, string>();
  const nameOf = (work: string): string => namesByWork.get(work) as string;
  const database = {
    /** While this is set, `commit` returns false and does nothing. */
    isDown: false,
    done: [] as string[],
    nameOf,
    listPrepared: (): string[] => [...prepared.values()],
    prepareLate: (work: string): void => void prepared.set(nameOf(work), work),
    loseCommit: (work: string): void => {
      database.done = database.done.filter((other) => other !== work);
      prepared.set(nameOf(work), work);
    },
    manager: {
      prepare: (name: string, work: string): void => {
        namesByWork.set(work, name);
        if (work === "unicorn" || prepared.has(name)) throw new Error(`cannot prepare ${name}`);
        prepared.set(name, work);
      },
      commit: (name: string): boolean => {
        const work = prepared.get(name);
        if (database.isDown || work === undefined) return false;
        database.done.push(work);
        return prepared.delete(name);
      },
      abort: (name: string): boolean => prepared.delete(name),
      recover: (): string[] => [...prepared.keys()],
    },
  };
  return database;
};

/** `heard` lists the warnings and alarms. */
export const createRecordingLogger = () => {
  const heard: string[] = [];
  const hear = (_: object, text: string): void => void heard.push(text);
  return { heard, logger: { info() {}, warn: hear, error: hear } };
};
