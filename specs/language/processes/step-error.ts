/** A step used `me` or a part wrongly. The checker puts the name of the step before the message. */
export class StepError extends Error {}
