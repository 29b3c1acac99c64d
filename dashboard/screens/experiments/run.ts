/** One run of an experiment, as its ConfigMap describes it. */
import {
  EXPERIMENT_RECORD_KEY,
  type ExperimentRecord,
  type ExperimentState,
  experimentStateOf,
} from '../../../schemas/chaos/experiment-record.js';
import { parseExperimentRecord } from '../../../schemas/chaos/parse-experiment-record.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { Tone } from '../../ui/status.js';

export interface Run {
  readonly namespace: string;
  /** The ConfigMap's name. */
  readonly name: string;
  readonly createdAtMs: number;
  /** Undefined if it is malformed. */
  readonly record: ExperimentRecord | undefined;
}

export type RunState = ExperimentState | 'unreadable';

export const RUN_STATES: Readonly<Record<RunState, { readonly tone: Tone; readonly text: string }>> = {
  running: { tone: 'progress', text: 'Running' },
  failing: { tone: 'error', text: 'Failing' },
  passed: { tone: 'ok', text: 'Passed' },
  failed: { tone: 'error', text: 'Failed' },
  'not started': { tone: 'warning', text: 'Not started' },
  interrupted: { tone: 'warning', text: 'Interrupted' },
  unknown: { tone: 'warning', text: 'Unknown' },
  unreadable: { tone: 'warning', text: 'Unreadable' },
};

export function toRun(configMap: KubeObject): Run {
  const { namespace = '', name, creationTimestamp } = configMap.metadata;
  const record = parseExperimentRecord(configMap['data']?.[EXPERIMENT_RECORD_KEY]);
  return { namespace, name, createdAtMs: parseTime(creationTimestamp), record };
}

export const stateOf = ({ record, createdAtMs }: Run, nowMs: number): RunState =>
  record ? experimentStateOf(record, createdAtMs, nowMs) : 'unreadable';

export const titleOf = ({ record, name }: Run): string => record?.name || name;

export const runPath = ({ namespace, name }: Run): string => `/experiments/${namespace}/${encodeURIComponent(name)}`;

/** As the command's report prints times. */
export const secondsText = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
