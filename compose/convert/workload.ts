/** Wraps a pod template in a Deployment, DaemonSet or Job. */
import { WORKLOAD_SETTINGS } from '../../schemas/backups/volume-backup.js';
import type { PodTemplateSpec } from '../../schemas/meta/object.js';
import { INT32_MAX, secondsOf } from './commands.js';
import type { ConvertedService, Manifest } from './conversion.js';
import { mayOverlap } from './domains.js';
import { isOnePerNode, type PlannedService } from './placement.js';
import { convertLabels, manifestOf, selectorOf, type ServiceScope } from './scope.js';
import { isAnonymousClaim } from '../../schemas/stacks/object-names.js';
import { claimsOf } from './mounts.js';

/** The default of a Deployment, which must exceed `minReadySeconds`. */
const PROGRESS_DEADLINE_SECONDS = 600;

const stepOf = (parallelism = 1): string | number => (parallelism === 0 ? '100%' : Math.min(INT32_MAX, parallelism));

export function startFirstOf(planned: PlannedService): ConvertedService['startFirst'] {
  if (!mayOverlap(planned)) return undefined;
  const { service, mode } = planned.scope;
  const rollingUpdate = { maxSurge: stepOf(service.deploy?.update_config?.parallelism), maxUnavailable: 0 };
  return { [mode.kind === 'DaemonSet' ? 'updateStrategy' : 'strategy']: { type: 'RollingUpdate', rollingUpdate } };
}

/** `imageVolumes` is undefined if they are unknown. A node passes such a volume on only after the old pod has stopped. */
export function startFirstIfStateless(
  service: ConvertedService,
  imageVolumes: readonly string[] | undefined,
): ConvertedService {
  const { workload, startFirst } = service;
  const spec = workload['spec'] as { template: PodTemplateSpec };
  const mounted = new Set(spec.template.spec!.containers[0]!.volumeMounts?.map(({ mountPath }) => mountPath));
  if (!startFirst || !imageVolumes?.every((path) => mounted.has(path))) return service;
  return { ...service, workload: { ...workload, spec: { ...spec, ...startFirst } } };
}

/** Returns undefined if all old pods must be gone before a new one starts. */
function rollingUpdateOf(planned: PlannedService, template: PodTemplateSpec): object | undefined {
  const { service, mode, notices, at } = planned.scope;
  const { order, parallelism = 1 } = service.deploy?.update_config ?? {};
  const step = stepOf(parallelism);
  if (order === 'start-first') {
    const hasOwnVolume = claimsOf(planned.mounts).some(isAnonymousClaim);
    if (!isOnePerNode(planned) && !template.spec?.hostNetwork && !hasOwnVolume)
      return { maxSurge: step, maxUnavailable: 0 };
    notices.warn('stop-first', at('deploy', 'update_config', 'order'));
  }
  // A rolling update does not wait for the old pod to exit, so two databases would use one directory.
  const isAllAtOnce = parallelism === 0 || parallelism >= mode.replicas;
  return mode.kind === 'Deployment' && isAllAtOnce ? undefined : { maxSurge: 0, maxUnavailable: step };
}

function serverSpec(planned: PlannedService, template: PodTemplateSpec): object {
  const { service, mode } = planned.scope;
  const rollingUpdate = rollingUpdateOf(planned, template);
  const strategy = { type: rollingUpdate ? 'RollingUpdate' : 'Recreate', rollingUpdate };
  const hasSteps = rollingUpdate && (mode.replicas > 1 || mode.kind === 'DaemonSet');
  const minReadySeconds = (hasSteps && secondsOf(service.deploy?.update_config?.delay)) || undefined;
  const common = { selector: { matchLabels: selectorOf(planned.scope) }, minReadySeconds, template };
  if (mode.kind === 'DaemonSet') return { updateStrategy: strategy, ...common };
  const progressDeadlineSeconds = minReadySeconds && Math.min(INT32_MAX, minReadySeconds + PROGRESS_DEADLINE_SECONDS);
  return { replicas: mode.replicas, strategy, progressDeadlineSeconds, ...common };
}

/** With a limit, each attempt is a pod of its own, because a Job deletes a restarting pod and its log when it fails. */
function jobSpec({ service, mode, notices, at }: ServiceScope, template: PodTemplateSpec): object {
  if (service.deploy?.update_config) notices.warn('not-applicable', at('deploy', 'update_config'), 'runs as a Job');
  return {
    completions: mode.replicas,
    parallelism: mode.replicas,
    backoffLimit: mode.retries ?? INT32_MAX,
    podReplacementPolicy: 'Failed',
    template: {
      ...template,
      spec: { ...template.spec, restartPolicy: mode.retries === undefined ? 'OnFailure' : 'Never' },
    },
  };
}

export function workloadOf(planned: PlannedService, template: PodTemplateSpec): Manifest {
  const { scope } = planned;
  const { service, mode, at } = scope;
  const spec = mode.kind === 'Job' ? jobSpec(scope, template) : serverSpec(planned, template);
  const own = convertLabels(scope, service.deploy?.labels, at('deploy', 'labels'), WORKLOAD_SETTINGS);
  return manifestOf(scope, mode.kind, scope.objectName, { spec }, own);
}
