/** Applies the API server's own rules to the objects, so that a bad value is refused with its line before any write. */
import { daemonSet } from '../../schemas/kinds/apps/daemon-set.js';
import { deployment } from '../../schemas/kinds/apps/deployment.js';
import { job } from '../../schemas/kinds/batch/job.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { persistentVolumeClaim } from '../../schemas/kinds/storage/persistent-volume-claim.js';
import type { KubeObject, PodTemplateSpec } from '../../schemas/meta/object.js';
import { isQuantity } from '../../schemas/meta/quantity.js';
import { CONTAINER_OPTIONS } from '../../schemas/stacks/container-options.js';
import { readContainerOptions } from '../../schemas/stacks/read-container-options.js';
import type { KeyPath } from '../project.js';
import { checkDurations, INT32_MAX } from './commands.js';
import type { Manifest } from './conversion.js';
import type { PlannedService } from './placement.js';
import type { ServiceScope } from './scope.js';
import { checkOwnMetadata } from '../../schemas/own-metadata.js';

const KINDS = new Map<string, KindDefinition>(
  [deployment, daemonSet, job, persistentVolumeClaim].map((kind) => [kind.kind, kind]),
);

/** A Job's selector is built from the UID that the server assigns. */
const UID = '00000000-0000-4000-8000-000000000000';

/** The keys from which a field of the workload can stem. The first that the service has is reported. */
const ORIGINS: readonly (readonly [field: RegExp, ...keys: string[]])[] = [
  [/initContainers/, 'pre_start'],
  [/hostAliases/, 'extra_hosts'],
  [/dnsConfig\.searches/, 'dns_search'],
  [/dnsConfig/, 'dns_opt'],
  [/sysctls/, 'sysctls'],
  [/runAs/, 'user'],
  [/supplementalGroups/, 'group_add'],
  [/appArmor/, 'security_opt'],
  [/postStart/, 'post_start'],
  [/preStop/, 'pre_stop'],
  [/Probe/, 'healthcheck'],
  [/\.ports/, 'ports'],
  [/volume/, 'volumes', 'secrets', 'configs', 'tmpfs'],
  [/\.image$/, 'image'],
  [/resources/, 'deploy', 'mem_reservation'],
  [/replicas|parallelism|completions/, 'scale', 'deploy'],
  [/affinity|topology|trategy/, 'deploy', 'platform'],
  [/annotations/, 'annotations', 'labels'],
];

/** The keys from which a container option can stem. */
const OPTION_KEYS = new Map([
  ['ulimits', 'ulimits'],
  ['stopSignal', 'stop_signal'],
  ['user', 'user'],
]);

/** The server's message would quote the whole annotation. */
function validateOptions({ notices, at }: ServiceScope, workload: Manifest): void {
  const { metadata, spec } = (workload.spec as { template: PodTemplateSpec }).template;
  const error = readContainerOptions(metadata?.annotations?.[CONTAINER_OPTIONS] ?? '{}', spec!);
  if (typeof error !== 'string') return;
  const key = OPTION_KEYS.get(error.split(' ')[0]!);
  notices.refuse('invalid-value', key ? at(key) : at(), error);
}

function errorsOf(manifest: Manifest): { field: string; message: string }[] {
  const kind = KINDS.get(manifest.kind);
  if (!kind) return [];
  const object = JSON.parse(JSON.stringify(manifest)) as KubeObject;
  object.metadata.uid = UID;
  kind.applyDefaults(object);
  kind.prepareForCreate?.(object, { nowMs: 0, uuid: () => UID });
  return [...kind.validate(object), ...(kind.validateCreate?.(object) ?? [])];
}

export function validateObjects({ scope, mounts }: PlannedService, workload: Manifest): void {
  const { service, mode, notices, at } = scope;
  const refuse = (path: KeyPath, message: string) => notices.refuse('invalid-value', path, message);
  if (mode.replicas > INT32_MAX) refuse(at(service.scale ? 'scale' : 'deploy'), 'too many replicas');
  checkDurations(scope);
  validateOptions(scope, workload);
  for (const { field, message } of errorsOf(workload)) {
    if (field.includes(CONTAINER_OPTIONS)) continue;
    const [, ...keys] = ORIGINS.find(([pattern]) => pattern.test(field)) ?? [];
    const key = keys.find((candidate) => service[candidate] !== undefined);
    refuse(key ? at(key) : at(), `${field.replace(/^spec\.template\.(spec\.)?/, '')}: ${message}`);
  }
  for (const { object, path } of mounts.values()) {
    if (object?.kind !== 'PersistentVolumeClaim') continue;
    for (const { message } of checkOwnMetadata(object as KubeObject).errors) refuse([...path, 'labels'], message);
    const { storage } = (object.spec as { resources: { requests: { storage: string } } }).resources.requests;
    if (!isQuantity(storage)) refuse([...path, 'x-storage-size'], 'must be a quantity, such as 20Gi');
    else for (const { field, message } of errorsOf(object)) refuse(path, `${field}: ${message}`);
  }
}
