/** After this many urgent tasks in a row, another one runs, so that a stream of them cannot hold the queue. */
const OVERTAKEN_MAX = 16;

/** Runs at most `max` tasks at once. The others wait in order, urgent ones first. */
export class Limiter {
  private running = 0;
  /** How many urgent tasks have passed the first waiting one. */
  private overtaken = 0;
  private readonly urgent: (() => void)[] = [];
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly max: number) {}

  async run<T>(task: () => Promise<T>, isUrgent = false): Promise<T> {
    if (this.running < this.max) this.running++;
    else await new Promise<void>((resolve) => (isUrgent ? this.urgent : this.waiting).push(resolve));
    try {
      return await task();
    } finally {
      const next = this.takeNext();
      if (next) next();
      else this.running--;
    }
  }

  private takeNext(): (() => void) | undefined {
    if (this.waiting.length === 0) return this.urgent.shift();
    const isOvertaken = this.urgent.length > 0 && this.overtaken < OVERTAKEN_MAX;
    this.overtaken = isOvertaken ? this.overtaken + 1 : 0;
    return (isOvertaken ? this.urgent : this.waiting).shift();
  }
}
