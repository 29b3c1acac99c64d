/** Finds what is wrong with the runs without faults, although they end. Pure. */
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { nameOf } from '../../../simulator/extension/findings/story.js';
import type { CaseResult } from '../case-decider.js';
import type { Write } from '../run/write-recorder.js';
import type { Scenario } from '../scenario/scenario.js';
import type { Baseline, LearningRun } from './baseline.js';
import { fieldsOf } from './object-fields.js';
import { plainFinding } from './operator-finding.js';

/** The ID under which a loop is reported. */
export const WITHOUT_FAULT = 'no-fault';

/** Most times have a resolution of a second, so a loop changes them about that often. */
const LOOP = { writesMin: 3, gapMsMax: 1_700 };

/** Writes that change only times let a step end. */
function findLoop({ steps }: LearningRun, { names, masks }: Baseline): Write | undefined {
  const hasIgnoredTime = ({ object }: Write): boolean =>
    [...fieldsOf(object)].some(
      ([path, value]) => value.includes('<time>') && masks.hidesPart(names.idOf(object), path),
    );
  const loops = steps.flatMap(({ idle }) => {
    const writes = idle?.writes.filter((write) => !hasIgnoredTime(write)) ?? [];
    const isLoop = ({ length }: readonly Write[]): boolean =>
      length >= Math.max(LOOP.writesMin, idle!.durationMs / LOOP.gapMsMax);
    return [...Map.groupBy(writes, ({ object }) => names.idOf(object)).values()].filter(isLoop);
  });
  return loops[0]?.[0];
}

export function judgeFaultlessRuns(baseline: Baseline): CaseResult {
  const [id, story] = [WITHOUT_FAULT, baseline.runs[0]!.story ?? []];
  const loops = baseline.runs.flatMap((run) => findLoop(run, baseline) ?? []);
  if (loops.length === 0) return { id, result: 'passed', story };
  const { object, step, text } = loops[0]!;
  const message = [
    `Without any fault, the operator changes only times, about every second or faster: it ${text}`,
    'If that is intended, add the time to `ignore`.',
  ].join('\n');
  const finding = { ...plainFinding('endless-writes', baseline.names.idOf(object), message), step };
  return { id, result: loops.length === baseline.runs.length ? 'failed' : 'not confirmed', finding, story };
}

/** Throws a one-line Error if an applied object is not ready, because most of the operator's writes are then not tried. */
export function requireReady({ runs }: Baseline, { steps }: Scenario): void {
  for (const [index, { action, until, check, title }] of steps.entries()) {
    if (action.kind !== 'apply' || until.length > 0 || check !== undefined) continue;
    for (const object of runs[0]!.steps[index]!.objects) {
      const isApplied = action.objects.some(
        (it) => it.kind === object.kind && it.metadata.name === object.metadata.name,
      );
      const conditions: unknown = object['status']?.conditions;
      const ready = isApplied && Array.isArray(conditions) ? conditionOf(conditions, 'Ready') : undefined;
      if (ready?.status !== 'False') continue;
      const fix =
        "Add what it needs to a scenario's `setup`. If this is intended, give the step an `until` or a `check`";
      const cause = ready.message || ready.reason || 'no reason given';
      throw new Error(
        `without any fault, ${nameOf(object)} is not Ready after step ${index} (${title}): ${cause}. ${fix}`,
      );
    }
  }
}

/** One line for each step in which the operator writes. */
export function describeWrites({ runs }: Baseline, { steps }: Scenario): string[] {
  return [...Map.groupBy(runs[0]!.writes, ({ step }) => step)].map(([step, writes]) => {
    const kinds = [...new Set(writes.map(({ object }) => object.kind))].join(', ');
    return `In step ${step} (${steps[step]!.title}), the operator writes: ${kinds}.`;
  });
}
