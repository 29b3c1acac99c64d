export interface Sample {
  readonly minute: number;
  readonly figures: Readonly<Record<string, number>>;
}

/** Medians of this many samples are compared, because a single one may catch a connection that is about to close. */
const WINDOW = 3;

/** Compares each figure around `baselineMinute` with its value at the end. Throws if there are too few samples. */
export function compareSamples(
  samples: readonly Sample[],
  baselineMinute: number,
  growthMax: number,
): { isFlat: boolean; text: string }[] {
  if (samples.length < 2 * WINDOW) throw new Error(`${samples.length} samples are too few: raise --minutes`);
  const distanceOf = ({ minute }: Sample) => Math.abs(minute - baselineMinute);
  const first = samples.toSorted((a, b) => distanceOf(a) - distanceOf(b)).slice(0, WINDOW);
  return Object.keys(samples[0]!.figures).map((name) => {
    const medianOf = (some: readonly Sample[]) =>
      some.map(({ figures }) => figures[name]!).sort((a, b) => a - b)[WINDOW >> 1]!;
    const [before, after] = [medianOf(first), medianOf(samples.slice(-WINDOW))];
    const growth = after / before - 1;
    return {
      isFlat: growth < growthMax,
      text: `${name} since minute ${Math.round(baselineMinute)}: ${before} to ${after} (${(100 * growth).toFixed(1)} %)`,
    };
  });
}
