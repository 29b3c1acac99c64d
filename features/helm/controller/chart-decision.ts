/** Decides whether a HelmChart needs Helm, and computes its status. Pure. */
import { createHash } from 'node:crypto';
import { backOffMs } from '../../../schemas/back-off.js';
import type { HelmChart, HelmChartStatus, HelmCondition } from '../../../schemas/helm/helm-chart.js';
import { keptNote } from '../../../schemas/helm/kept-objects.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import type { Rejection } from './member-rejections.js';
import { isPending, type Revision } from './release-history.js';

export interface ChartFacts {
  /** See `hashInputs`. */
  readonly inputs: string;
  /** Newest first. */
  readonly revisions: readonly Revision[];
  /** The key of an older HelmChart for the same release. */
  readonly rival: string | undefined;
  /** The keys of the dependencies that are not Ready. */
  readonly awaited: readonly string[];
  readonly rejection?: Rejection | undefined;
  readonly nowMs: number;
}

export type ChartDecision =
  | { readonly kind: 'deploy' }
  | { readonly kind: 'report'; readonly status: HelmChartStatus; readonly againMs?: number };

const RETRY_FIRST_MS = 2_000;
const RETRY_MAX_MS = 300_000;
/** These failures create no revision, and their fix changes nothing that the controller watches. */
const CHEAP = ['HelmNotFound', 'ServiceAccountNotFound', 'Forbidden', 'ReleaseLocked', 'ReleaseUntrusted'];
const CHEAP_RETRY_MAX_MS = 20_000;
/** An interruption is retried as quickly, unless it keeps happening. */
const QUICK_INTERRUPTIONS_MAX = 10;
/** Helm's errors can quote whole manifests. */
const MESSAGE_LENGTH_MAX = 2_000;
/** A rollout that is stuck alternates between far fewer steps. */
const STEPS_MAX = 32;
const STEP_HASH_LENGTH = 8;

const sortKeys = (_: string, value: unknown): unknown =>
  value && typeof value === 'object' && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

export const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value, sortKeys)).digest('hex').slice(0, 32);

/** Hashes everything whose change causes an upgrade. `digestOf` looks up a Secret in the HelmChart's namespace. */
export function hashInputs({ spec }: HelmChart, digestOf: (name: string) => string | undefined): string {
  const { suspend: _, dependsOn: __, deletionPolicy: ___, ...rest } = spec;
  return hashOf([rest, (spec.valuesSecrets ?? []).map(({ name, ignoreUpdates }) => ignoreUpdates || digestOf(name))]);
}

/** Returns the conditions of a HelmChart or HelmRollback with a new Ready condition. */
export function withReady(
  { metadata, status }: Pick<HelmChart, 'metadata'> & { status?: Pick<HelmChartStatus, 'conditions'> },
  [ready, reason, text]: readonly [HelmCondition['status'], string, string],
  nowMs: number,
): readonly HelmCondition[] {
  const message = text.length > MESSAGE_LENGTH_MAX ? `${text.slice(0, MESSAGE_LENGTH_MAX).toWellFormed()}…` : text;
  const condition = { type: 'Ready', status: ready, reason, message, observedGeneration: metadata.generation } as const;
  return setCondition<HelmCondition>(status?.conditions, condition, formatTime(nowMs));
}

export const statusWith = (
  chart: HelmChart,
  ready: Parameters<typeof withReady>[1],
  nowMs: number,
  fields: HelmChartStatus = {},
): HelmChartStatus => ({
  ...chart.status,
  rolloutSteps: undefined,
  ...fields,
  observedGeneration: chart.metadata.generation,
  conditions: withReady(chart, ready, nowMs),
});

export const noFailures = {
  failures: undefined,
  failedInputs: undefined,
  lastError: undefined,
  nextAttemptTime: undefined,
};

export function statusAfterFailure(
  chart: HelmChart,
  { reason, message }: { readonly reason: string; readonly message: string },
  inputs: string,
  nowMs: number,
): HelmChartStatus {
  const earlier = chart.status?.failedInputs === inputs ? (chart.status.failures ?? 0) : 0;
  const isQuick = CHEAP.includes(reason) || (reason === 'Interrupted' && earlier < QUICK_INTERRUPTIONS_MAX);
  const delayMs = backOffMs(earlier, RETRY_FIRST_MS, isQuick ? CHEAP_RETRY_MAX_MS : RETRY_MAX_MS);
  const status = statusWith(chart, ['False', reason, message], nowMs);
  const lastError = conditionOf(status.conditions, 'Ready')?.message;
  return {
    ...status,
    failures: earlier + 1,
    failedInputs: inputs,
    lastError,
    nextAttemptTime: formatTime(nowMs + delayMs),
  };
}

/** The time until a failed attempt with these inputs is repeated, or 0. A wrong clock cannot postpone it for long. */
export function retryDelayMs({ status }: HelmChart, inputs: string, nowMs: number): number {
  const delayMs =
    status?.failedInputs === inputs && status.nextAttemptTime ? parseTime(status.nextAttemptTime) - nowMs : 0;
  return delayMs > 0 && delayMs <= RETRY_MAX_MS ? delayMs : 0;
}

export const isReady = (chart: HelmChart | undefined): boolean =>
  conditionOf(chart?.status?.conditions, 'Ready')?.status === 'True' &&
  chart?.status?.observedGeneration === chart?.metadata.generation;

export function statusOfDeployed(
  chart: HelmChart,
  { message, rejection }: { readonly message: string; readonly rejection: Rejection | undefined },
  nowMs: number,
  fields: HelmChartStatus,
): HelmChartStatus {
  if (!rejection) return statusWith(chart, ['True', 'Deployed', message], nowMs, fields);
  const text = `${message} ${rejection.message}`;
  if (rejection.ready === 'False') return statusWith(chart, ['False', 'PlacementFailed', text], nowMs, fields);
  const { rolloutSteps, hasProgressed } = trackRollout(chart, rejection.step, text);
  const since = hasProgressed ? { ...chart, status: { ...chart.status, conditions: [] } } : chart;
  return statusWith(since as HelmChart, ['Unknown', 'PlacementUnknown', text], nowMs, { ...fields, rolloutSteps });
}

/**
 * The wait for members and sites starts again with each step that the rollout has not been at before, so that it becomes
 * a problem if it stands still or goes in circles.
 */
function trackRollout(
  { status }: HelmChart,
  step: string | undefined,
  message: string,
): { readonly rolloutSteps: readonly string[] | undefined; readonly hasProgressed: boolean } {
  const ready = conditionOf(status?.conditions, 'Ready');
  const isWaiting = ready?.reason === 'PlacementUnknown';
  const earlier = isWaiting ? status?.rolloutSteps : undefined;
  const hash = step && hashOf(step).slice(0, STEP_HASH_LENGTH);
  if (!hash || earlier?.includes(hash)) return { rolloutSteps: earlier, hasProgressed: !isWaiting };
  // The status of 0.3.0 has no steps.
  const hasProgressed = !isWaiting || ready.message !== message;
  return { rolloutSteps: [...(earlier ?? []), hash].slice(-STEPS_MAX), hasProgressed };
}

export function decideChart(chart: HelmChart, facts: ChartFacts): ChartDecision {
  const { inputs, revisions, rival, awaited, rejection, nowMs } = facts;
  const { status = {}, spec } = chart;
  const report = (ready: Parameters<typeof withReady>[1], fields?: HelmChartStatus) =>
    ({ kind: 'report', status: statusWith(chart, ready, nowMs, fields) }) as const;
  if (rival) return report(['False', 'ReleaseConflict', `The HelmChart ${rival} manages the same release.`]);
  const deployed = revisions.find((revision) => revision.status === 'deployed');
  const revision = deployed?.number ?? status.revision;
  if (status.appliedInputs === inputs && (deployed || (revisions[0] && isPending(revisions[0])))) {
    const note =
      deployed?.isOurs === false
        ? ' It was not created from this spec, and stays until the spec changes.'
        : keptNote(status.keptObjects);
    const message = `Revision ${revision} is deployed.${note}`;
    const fields = { revision, ...noFailures };
    return { kind: 'report', status: statusOfDeployed(chart, { message, rejection }, nowMs, fields) };
  }
  const ready = conditionOf(status.conditions, 'Ready');
  // A rollback is the usual response to a failing upgrade, and the next retry must not undo it.
  const isRolledBack =
    revisions[0] === deployed && deployed?.isOurs === false && revisions.some(({ isOurs }) => isOurs);
  if (
    status.failedInputs === inputs &&
    isRolledBack &&
    (deployed.number > (status.revision ?? 0) || ready?.reason === 'RolledBack')
  ) {
    const message = `The upgrade failed, and revision ${revision} replaced it. Change the spec to try again.`;
    return report(['False', 'RolledBack', message], { revision, nextAttemptTime: undefined });
  }
  if (spec.suspend) return report(['Unknown', 'Suspended', 'spec.suspend is set.']);
  if (awaited.length > 0)
    return report(['Unknown', 'DependencyNotReady', `Waiting for the HelmChart ${awaited.join(', ')}.`]);
  const againMs = retryDelayMs(chart, inputs, nowMs);
  if (againMs > 0 && ready?.status === 'False') return { ...report(['False', ready.reason, ready.message]), againMs };
  return { kind: 'deploy' };
}
