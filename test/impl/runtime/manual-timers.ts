/** A replacement for the server's timers, which fire only when the test says so. */
export const createManualTimers = () => {
  const armed = new Map<string, () => void>();
  const timers = (fire: (name: string) => void) => ({
    set: (name: string) => void armed.set(name, () => fire(name)),
    cancel: (name: string) => void armed.delete(name),
    cancelAll: () => armed.clear(),
  });
  const fireTimer = (name: string): void => {
    const fire = armed.get(name);
    if (!fire) throw new Error(`the timer ${name} is not set`);
    armed.delete(name);
    fire();
  };
  return { timers, fireTimer };
};
