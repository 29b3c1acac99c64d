/** The record of one run of an experiment. `troupe chaos run` keeps it in a ConfigMap, and the dashboard draws it. */

/** The label of the ConfigMaps, with the value `true`. */
export const EXPERIMENT_RECORD_LABEL = 'troupe.dev/experiment-record';
export const EXPERIMENT_RECORD_KEY = 'record.json';

export const experimentRecordLimits = {
  /** The default and the largest value of `--keep-records`, which counts per namespace. */
  recordsDefault: 10,
  recordsMax: 100,
  /** With these four, a record fits into a ConfigMap even if JSON escapes every character. */
  stepsMax: 300,
  unrunActionsMax: 5,
  /** Shared equally by the checks. */
  spansMax: 300,
  textLengthMax: 160,
  /** The reason for the result quotes a check's name and its failure. */
  reasonLengthMax: 600,
  /** How often a running experiment writes its record. */
  intervalMs: 2_000,
  /** A record without a result that is not written for this long counts as abandoned. */
  silenceMsMax: 10_000,
} as const;

export const experimentResults = ['passed', 'failed', 'not started', 'interrupted'] as const;

/** All times but `writtenAtMs` count from the start of the run. */
export interface ExperimentRecord {
  readonly name?: string | undefined;
  readonly seed: number;
  /** By the API server's clock, since the Unix epoch. Absent in the first write, which has a creation timestamp. */
  readonly writtenAtMs?: number | undefined;
  readonly elapsedMs: number;
  readonly faultsFromMs?: number | undefined;
  readonly faultsToMs?: number | undefined;
  /** Absent until the run has finished. */
  readonly result?: (typeof experimentResults)[number] | undefined;
  /** Without a result, why the run is about to fail. */
  readonly reason?: string | undefined;
  readonly steps: readonly RecordedStep[];
  /** The number of later steps that did not fit. */
  readonly omittedSteps: number;
  /** The number of scheduled steps that never ran, because the run ended early. */
  readonly unrunSteps?: number | undefined;
  /** The first few different actions among them. */
  readonly unrunActions?: readonly string[] | undefined;
  readonly checks: readonly RecordedCheck[];
}

export interface RecordedStep {
  readonly action: string;
  readonly atMs: number;
  /** Zero for a fault without a duration, such as a kill. */
  readonly forMs: number;
  readonly target?: string | undefined;
  /** Why the fault was not injected. */
  readonly error?: string | undefined;
  /** Counts from the end of the fault. */
  readonly recoveryMs?: number | undefined;
}

export interface RecordedCheck {
  readonly name: string;
  readonly tolerateMs: number;
  /** Whether the check failed for longer than it tolerates, or did not pass before or after the faults. */
  readonly isBroken: boolean;
  /** In order. Nothing is known about the time between them. */
  readonly spans: readonly CheckSpan[];
}

/** Consecutive samples with the same outcome. */
export interface CheckSpan {
  readonly fromMs: number;
  readonly toMs: number;
  /** Absent if the samples passed. */
  readonly failure?: string | undefined;
  /** The last span that fits also takes all later samples. If they differ, it is mixed, and has the latest failure. */
  readonly isMixed?: boolean | undefined;
}

/** A run that has stopped reporting may have been killed, or may have lost the API. Its outcome is `unknown`. */
export type ExperimentState = NonNullable<ExperimentRecord['result']> | 'running' | 'failing' | 'unknown';

/** Both times are by the API server's clock. */
export function experimentStateOf(record: ExperimentRecord, createdAtMs: number, nowMs: number): ExperimentState {
  if (record.result) return record.result;
  const silenceMs = Math.abs(nowMs - (record.writtenAtMs ?? createdAtMs));
  if (silenceMs <= experimentRecordLimits.silenceMsMax) return record.reason === undefined ? 'running' : 'failing';
  return 'unknown';
}
