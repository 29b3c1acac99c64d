/** Warnings about Jobs and CronJobs. */
import type { IJobSpec } from '../../api/batch-v1.js';
import type { HasMetadata, Input } from '../input.js';
import type { Path } from '../pod/pod-path.js';
import { templateWarnings } from '../pod/workload-template.js';

const COMPLETIONS_SOFT_MAX = 100_000;
const PARALLELISM_SOFT_MAX = 10_000;

/** `spec` is the JobSpec at `path` in `object`. An update gets warnings only if it increased the generation. */
export function jobSpecWarnings(
  path: Path,
  spec: Input<IJobSpec>,
  object: HasMetadata,
  previous?: HasMetadata,
): string[] {
  const { completionMode, completions, parallelism, template } = spec;
  const warnings = templateWarnings(path.child('template'), template, object, previous);
  const isHuge =
    completions !== undefined &&
    completions > COMPLETIONS_SOFT_MAX &&
    parallelism !== undefined &&
    parallelism > PARALLELISM_SOFT_MAX;
  if (completionMode !== 'Indexed' || !isHuge) return warnings;
  if (previous && previous.metadata.generation === object.metadata.generation) return warnings;
  const text =
    'In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail';
  return [`${path}: ${text}`, ...warnings];
}
