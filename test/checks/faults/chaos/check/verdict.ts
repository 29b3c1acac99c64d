/** Records the checks of a run and their violations. */
export interface Violation {
  readonly invariant: string;
  readonly detail: string;
  readonly atMs: number;
}

const violationsKept = 200;

export class Verdict {
  readonly violations: Violation[] = [];
  readonly checked = new Map<string, number>();
  #count = 0;

  /** The total number of violations, of which only the first are stored. */
  get count(): number {
    return this.#count;
  }

  readonly broken = (invariant: string, detail: string): void => {
    this.#count++;
    if (this.violations.length < violationsKept) this.violations.push({ invariant, detail, atMs: Date.now() });
  };

  /** Counts a check, so that a run that checked nothing cannot pass unnoticed. */
  readonly saw = (what: string): void => {
    this.checked.set(what, (this.checked.get(what) ?? 0) + 1);
  };
}
