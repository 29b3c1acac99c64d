/** Measures the same work with a growing number of processes. */
import { median } from '../harness/distribution.js';
import { type Figure, perSecond } from '../harness/report.js';
import { LIMITING_CORES, type Round } from './confined-rounds.js';

export const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
export const sizes = (process.env['BENCH_SIZES'] ?? '1,2,4').split(',').map(Number);

/** Medians over the rounds, each compared with the first of the series. */
export class Series {
  readonly figures: Figure[] = [];
  #baseline: number | undefined;

  constructor(private readonly say: (text: string) => void) {}

  async measure(name: string, runRound: () => Promise<Round>): Promise<void> {
    const all: Round[] = [];
    for (let round = 1; round <= rounds; round++) {
      all.push(await runRound());
      this.say(`${name}, round ${round}: ${perSecond(all.at(-1)!.perSecond)}, ${describe(all.slice(-1))}`);
    }
    const rate = median(all.map((round) => round.perSecond));
    this.#baseline ??= rate;
    const limit = `${perSecond(this.#baseline)} (${sizes[0]} at ${LIMITING_CORES} cores)`;
    this.figures.push({ name, value: perSecond(rate), limit, ratio: rate / this.#baseline, note: describe(all) });
  }
}

function describe(all: readonly Round[]): string {
  const of = (field: Exclude<keyof Round, 'perUnit'>) => median(all.map((round) => round[field]));
  const percent = (field: Exclude<keyof Round, 'perUnit'>) => `${Math.round(of(field) * 100)} %`;
  const warning = of('throttled') < 0.5 ? '; NOT LIMITED BY THIS TIER' : '';
  const costs = Object.keys(all[0]!.perUnit ?? {}).map(
    (name) => `; ${median(all.map(({ perUnit }) => perUnit![name]!)).toFixed(1)} ${name}`,
  );
  return `busiest: ${Math.round(of('busiestMicros'))} µs each, throttled ${percent('throttled')}; others ${percent('othersThrottled')}${costs.join('')}${warning}`;
}
