/** Records the injected faults and their effects as they happen. */
import type { Operation } from '../check/operation.js';

export interface ChaosAction {
  readonly what: string;
  readonly beganMs: number;
  /** When the fault was undone and the cluster had recovered. */
  finishedMs: number;
}

export class Diary {
  readonly deeds: ChaosAction[] = [];
  readonly recoveries = new Map<string, number[]>();
  readonly answers = new Map<string, number>();
  readonly latenciesMs: number[] = [];
  /** The slowest request: its verb, when it was sent, and its outcome. */
  slowest = '';
  #slowestMs = 0;
  readonly #begunMs = Date.now();

  constructor(private readonly say: (line: string) => void) {}

  get elapsedMs(): number {
    return Date.now() - this.#begunMs;
  }

  tell(line: string): void {
    this.say(`${(this.elapsedMs / 1_000).toFixed(1).padStart(7)} s  ${line}`);
  }

  /** Runs and records a fault, including the recovery from it. */
  async during(what: string, act: () => Promise<void>): Promise<void> {
    const deed: ChaosAction = { what, beganMs: Date.now(), finishedMs: Number.POSITIVE_INFINITY };
    this.deeds.push(deed);
    this.tell(what);
    await act();
    deed.finishedMs = Date.now();
  }

  recovered(fault: string, tookMs: number): void {
    const isAlone = this.deeds.filter(({ finishedMs }) => finishedMs === Number.POSITIVE_INFINITY).length < 2;
    const from = isAlone ? fault : `${fault}, during another fault`;
    const times = this.recoveries.get(from);
    if (times) times.push(tookMs);
    else this.recoveries.set(from, [tookMs]);
    this.tell(`  recovered from ${from} after ${(tookMs / 1_000).toFixed(2)} s`);
  }

  answered({ verb, answer, sentMs, finishedMs }: Operation): void {
    const what = answer.kind === 'answered' ? String(answer.code) : answer.kind;
    const name = /^[2-4]\d\d$/.test(what) && what !== '429' ? what : `${verb} ${what}`;
    this.answers.set(name, (this.answers.get(name) ?? 0) + 1);
    if (answer.kind === 'lost' && this.answers.get(name)! <= 3) this.tell(`  ${name}: ${answer.why}`);
    const tookMs = finishedMs - sentMs;
    this.latenciesMs.push(tookMs);
    if (tookMs <= this.#slowestMs) return;
    this.#slowestMs = tookMs;
    this.slowest = `${verb}, sent after ${((sentMs - this.#begunMs) / 1_000).toFixed(1)} s: ${what}`;
  }

  /** Whether a fault was active at `atMs`, or up to `beforeMs` earlier. */
  isExcused(atMs: number, beforeMs: number): boolean {
    return this.deeds.some(({ beganMs, finishedMs }) => atMs >= beganMs && atMs <= finishedMs + beforeMs);
  }
}
