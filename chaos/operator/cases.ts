/** Lists the faults to try, in the order in which they are run. Pure. */
import type { Baseline, LearningRun } from './judge/baseline.js';
import type { Scenario } from './scenario/scenario.js';

/** The operator is killed after the write, the write is stored but times out, or it fails. */
const WRITE_FAULTS = ['kill', 'timeout', 'fail'] as const;

export interface WriteCase {
  readonly fault: (typeof WRITE_FAULTS)[number];
  /** From `ObjectNames.placeOf`. */
  readonly place: string;
  /** From 1, among the writes of that place. */
  readonly occurrence: number;
}

export type Case = { readonly id: string; readonly step: number } & (
  | WriteCase
  | { readonly fault: 'lag'; readonly type: string }
  | { readonly fault: 'miss' | 'down' }
);

/** A status that is written more often than this is written in a loop or by a timer. */
const OCCURRENCES_MAX = 20;

function listWriteCases({ runs, names }: Baseline): Case[][] {
  const countsOf = ({ writes }: LearningRun) => Map.groupBy(writes, (write) => names.placeOf(write));
  const counts = runs.map(countsOf);
  const shared = [...counts[0]!].flatMap(([place, writes]) => {
    const length = Math.min(OCCURRENCES_MAX, ...counts.map((other) => other.get(place)?.length ?? 0));
    return Array.from({ length }, (_, i) => ({ place, step: writes[0]!.step, occurrence: i + 1 }));
  });
  return WRITE_FAULTS.map((fault) =>
    shared.map((it) => ({ id: `${fault}:${it.place}:${it.occurrence}`, fault, ...it })),
  );
}

/** At the start, the operator lists instead. */
function listLagCases({ runs }: Baseline): Case[] {
  return runs[0]!.steps.flatMap(({ watchedTypes }, step) =>
    [...watchedTypes]
      .filter((type) => step > 0 && runs.every(({ steps }) => steps[step]!.watchedTypes.has(type)))
      .map((type): Case => ({ id: `lag:${step}:${type}`, step, fault: 'lag', type })),
  );
}

/** To miss a creation is to see another one, and what a deletion leaves rightly depends on what came before it. */
function listMissCases({ runs }: Baseline, { steps }: Scenario): Case[] {
  return [...steps.keys()]
    .filter((step) => step > 0 && !runs[0]!.steps[step]!.hasCreated && steps[step + 1]?.action.kind === 'apply')
    .map((step): Case => ({ id: `miss:${step}`, step, fault: 'miss' }));
}

/** The operator then gets no event for the step, which shows a cleanup that lacks a finalizer. */
function listDownCases({ steps }: Scenario): Case[] {
  return [...steps.keys()].slice(1).map((step): Case => ({ id: `down:${step}`, step, fault: 'down' }));
}

/** The kinds of faults and the steps take turns, so that a budget samples all. Repeated writes of one object come last. */
export function listCases(baseline: Baseline, scenario: Scenario): Case[] {
  const groups = [
    listMissCases(baseline, scenario),
    listDownCases(scenario),
    ...listWriteCases(baseline),
    listLagCases(baseline),
  ];
  const isRepeated = (it: Case): number => Number('occurrence' in it && it.occurrence > 1);
  const byStep = groups.flatMap((group) => [...Map.groupBy(group, ({ step }) => step).values()]);
  const ranked = byStep.flatMap((group) =>
    group.toSorted((a, b) => isRepeated(a) - isRepeated(b)).map((it, turn) => ({ it, turn })),
  );
  return ranked.sort((a, b) => isRepeated(a.it) - isRepeated(b.it) || a.turn - b.turn).map(({ it }) => it);
}
