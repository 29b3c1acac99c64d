/** Runs the steps of a check and collects their failures, so that one run reports all of them. */
import type { Progress } from '../../../../server/process/progress.js';

export class Findings {
  readonly failures: string[] = [];
  readonly #startedMs = performance.now();

  constructor(private readonly progress: Progress) {}

  /** `step` may return a summary of what it saw. Never rejects. */
  async check(title: string, step: () => Promise<string | void>): Promise<void> {
    try {
      const seen = await step();
      this.note(`✓ ${title}${seen ? `: ${seen}` : ''}`);
    } catch (error) {
      this.failures.push(title);
      this.note(`✗ ${title}: ${(error as Error).message}`);
    }
  }

  note(text: string): void {
    this.progress.print(`${String(Math.round((performance.now() - this.#startedMs) / 1000)).padStart(4)} s ${text}`);
  }
}
