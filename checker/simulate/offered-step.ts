/** A step as properties see it. */
export interface EnabledStep {
  readonly name: string;
  readonly args: Readonly<Record<string, unknown>>;
}
