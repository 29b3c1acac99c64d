/** Finds an operator that rewrites a time endlessly even without a fault. Such writes let a step end. Pure. */
import type { CaseResult } from '../case-decider.js';
import type { Write } from '../run/write-recorder.js';
import type { Baseline, LearningRun } from './baseline.js';
import { plainFinding } from './operator-finding.js';

/** The ID under which the finding is reported. */
export const WITHOUT_FAULT = 'no-fault';

/** A heartbeat on a timer is slower. */
const LOOP = { writes: 10, withinMs: 5_000 };

/** Returns the last write of the first burst. */
function findBurst({ writes }: LearningRun, { names, masks }: Baseline): Write | undefined {
  const rewrites = writes.filter((it) => it.changesOnlyTimes && !masks.hidesPart(names.idOf(it.object), '.status'));
  return [...Map.groupBy(rewrites, ({ object }) => object.metadata.uid).values()]
    .flatMap((all) => all.filter(({ atMs }, i) => atMs - (all[i + 1 - LOOP.writes]?.atMs ?? -Infinity) < LOOP.withinMs))
    .at(0);
}

export function findFaultlessLoop(baseline: Baseline): CaseResult[] {
  const bursts = baseline.runs.map((run) => findBurst(run, baseline));
  if (bursts.includes(undefined)) return [];
  const { object, step, text } = bursts[0]!;
  const message = `Without any fault, the operator ${text} several times a second, and changes only times`;
  const finding = { ...plainFinding('endless-writes', baseline.names.idOf(object), message), step };
  return [{ id: WITHOUT_FAULT, result: 'failed', finding, story: baseline.runs[0]!.story ?? [] }];
}
