/** Names the runs of a container as `kubectl logs` does. */
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import { podTemplateOf } from '../rollouts/workload.js';

/** A container that the viewer knows of. `pod` is empty for one of a pod template. */
export interface KnownContainer {
  readonly pod: string;
  readonly container: string;
  readonly attempt: number;
  /** That attempt has ended, and the next has not begun. `kubectl logs --previous` then shows that attempt. */
  readonly awaitsRestart?: boolean;
}

export interface RunChoice {
  readonly value: string;
  readonly label: string;
}

const RUNS_MAX = 10;

/** The containers of a pod with their restart counts, or those of a workload's template. */
export function containersOf(object: KubeObject): KnownContainer[] {
  const pod = object.kind === 'Pod' ? (object as Pod) : undefined;
  const spec = pod?.spec ?? podTemplateOf(object).spec;
  const statuses = [...(pod?.status?.initContainerStatuses ?? []), ...(pod?.status?.containerStatuses ?? [])];
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(({ name }) => {
    const status = statuses.find((one) => one.name === name);
    return {
      pod: pod?.metadata.name ?? '',
      container: name,
      attempt: status?.restartCount ?? 0,
      awaitsRestart: status?.state?.waiting !== undefined && status.lastState?.terminated !== undefined,
    };
  });
}

/** `containers` are those of one pod that the viewer shows. Returns nothing if there is nothing to choose from. */
export function runChoices(containers: readonly KnownContainer[], chosen: string): RunChoice[] {
  const latest = Math.max(0, ...containers.map(({ attempt }) => attempt));
  const awaitsRestart = containers.some((one) => one.attempt === latest && one.awaitsRestart);
  if (latest === 0 && !awaitsRestart && chosen === '') return [];
  const roles = awaitsRestart ? ['Previous run'] : ['Current run', 'Previous run'];
  const recent = Array.from({ length: Math.min(RUNS_MAX, latest + 1) }, (_, back) => String(latest - back));
  const runs = [...new Set([...recent, chosen])].filter(Boolean).map((value) => {
    const role = roles[latest - Number(value)] ?? 'Earlier run';
    return { value, label: `${role} (${value === '0' ? 'first start' : `restart ${value}`})` };
  });
  return [{ value: '', label: 'All runs' }, ...runs];
}
