/** Bounds what the agent builds for a pod. References let a small spec repeat a large value any number of times. */
export class SizeBudget {
  #spent = 0;

  /** `subject` begins the error's message. */
  constructor(
    private readonly bytesMax: number,
    private readonly subject: string,
    private readonly Failure: new (message: string) => Error = Error,
  ) {}

  /** Throws once the total exceeds the limit, and at every later call. */
  spend(bytes: number): void {
    this.#spent += bytes;
    if (!(this.#spent <= this.bytesMax))
      throw new this.Failure(`${this.subject} would exceed ${this.bytesMax} bytes: reference fewer or smaller values`);
  }

  /** Spends a byte for each character, and returns the text. */
  count<Text extends string | undefined>(text: Text): Text {
    this.spend(text === undefined ? 0 : text.length);
    return text;
  }
}
