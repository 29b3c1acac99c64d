/** Builds a service's container, and an init container for each `pre_start` step. */
import { posix } from 'node:path';
import { validateImageReference } from '../../schemas/kinds/pod/image-reference.js';
import type { Container } from '../../schemas/meta/object.js';
import type { ContainerOptions } from '../../schemas/stacks/container-options.js';
import type { KeyPath, Service } from '../project.js';
import { escapeDollars, healthOf, lifecycleOf, processOf } from './commands.js';
import type { Manifest } from './conversion.js';
import { environmentOf } from './environment.js';
import type { PodVolumes } from './mounts.js';
import { usesHostNetwork } from './networks.js';
import { containerPortsOf, type PlannedPort } from './ports.js';
import { resourcesOf } from './resources.js';
import { type ServiceScope, sortedEntries } from './scope.js';
import { securityContextOf, userOf } from './security.js';

interface PlannedContainer {
  readonly container: Container;
  readonly options: ContainerOptions;
  /** Holds its variables. */
  readonly secret: Manifest | undefined;
}

type Step = Pick<Service, 'command' | 'image' | 'user' | 'privileged' | 'working_dir' | 'environment'> & {
  readonly per_replica?: boolean;
};

/** The server accepts any text, and only the node would reject it. An unset variable often leaves `app:`. */
function checkImage({ notices }: ServiceScope, image: string | undefined, path: KeyPath): void {
  const error = image && validateImageReference(image);
  if (error) notices.refuse('invalid-value', path, `"${image}": ${error}`);
}

function imageOf(scope: ServiceScope): Pick<Container, 'image' | 'imagePullPolicy'> {
  const { name, project, service, facts, notices, at } = scope;
  checkImage(scope, service.image, at('image'));
  const known = facts.images?.get(name);
  const image = known?.reference ?? service.image ?? `${project.name}-${name}`.toLowerCase();
  const { pull_policy: policy = 'missing' } = service;
  const platforms = service.build?.platforms as readonly string[] | undefined;
  if (platforms && platforms.length > 1) notices.warn('build-option', at('build', 'platforms'));
  if (/^(refresh|daily|weekly|every_)/.test(policy)) notices.warn('pull-schedule', at('pull_policy'));
  // A registry may have an unrelated image with the name of one that was built locally.
  if (known?.node !== undefined || policy === 'never') return { image, imagePullPolicy: 'Never' };
  // Kubernetes would pull `latest` at each restart, and so change the version.
  return { image, imagePullPolicy: policy === 'always' ? 'Always' : 'IfNotPresent' };
}

function ulimitsOf({ ulimits }: Service): ContainerOptions['ulimits'] {
  const entries = sortedEntries(ulimits).map(([name, limit]) => {
    const { soft = 0, hard = 0 } = typeof limit === 'number' ? { soft: limit, hard: limit } : limit;
    return [name, { soft, hard }] as const;
  });
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

const directoryOf = (path: string | undefined): string | undefined => (path ? posix.resolve('/', path) : undefined);

export function mainContainer(
  scope: ServiceScope,
  volumes: PodVolumes,
  ports: readonly PlannedPort[],
): PlannedContainer {
  const { service, objectName, at } = scope;
  const { secret, ...variables } = environmentOf(scope, `env.${objectName}`, service.environment, at('environment'));
  const { readinessProbe, ...health } = healthOf(scope);
  const user = userOf(service.user);
  const securityContext = { ...user.ids, ...securityContextOf(scope) };
  const container = {
    name: objectName,
    ...imageOf(scope),
    ...processOf(scope),
    workingDir: directoryOf(service.working_dir),
    ...variables,
    ports: containerPortsOf(ports),
    volumeMounts: volumes.volumeMounts,
    resources: resourcesOf(scope),
    readinessProbe,
    lifecycle: lifecycleOf(scope),
    securityContext: JSON.stringify(securityContext) === '{}' ? undefined : securityContext,
    stdin: service.stdin_open || undefined,
    tty: service.tty || undefined,
  };
  const options = {
    // Docker also starts no init process in the host's PID namespace.
    init: (service.init && service.pid !== 'host') || undefined,
    ulimits: ulimitsOf(service),
    stopSignal: service.stop_signal?.toUpperCase(),
    user: user.named,
    ...health,
    keepUndeclaredVolumes: scope.mode.kind !== 'Job' || undefined,
    dockerDns: !usesHostNetwork(scope.project, service) || undefined,
    fillVolumes: volumes.fillVolumes,
  };
  return { container, options, secret };
}

/** A step has the service's capabilities and profiles, but its own user, and is privileged only if it says so itself. */
function stepSecurityOf({ securityContext }: Container, step: Step): Container['securityContext'] {
  const { runAsUser: _, runAsGroup: __, ...inherited } = securityContext ?? {};
  // The API refuses a privileged container that forbids privilege escalation.
  if (step.privileged) return { ...inherited, privileged: true, allowPrivilegeEscalation: undefined };
  return { ...inherited, privileged: undefined };
}

export function initContainers(scope: ServiceScope, main: PlannedContainer): PlannedContainer[] {
  const { service, objectName, mode, notices, at } = scope;
  return ((service.pre_start ?? []) as readonly Step[]).map((step, i) => {
    if (!step.per_replica && (mode.replicas > 1 || mode.kind === 'DaemonSet'))
      notices.warn('per-replica', at('pre_start', i));
    const name = `${objectName === `pre-start-${i}` ? 'step' : 'pre-start'}-${i}`;
    const environment = { ...service.environment, ...step.environment };
    const { secret, ...variables } = environmentOf(scope, `env.${objectName}.${name}`, environment, at('pre_start', i));
    const hasOwnImage =
      step.image !== undefined && step.image !== (service.image ?? `${scope.project.name}-${scope.name}`);
    if (hasOwnImage) checkImage(scope, step.image, at('pre_start', i, 'image'));
    const user = userOf(step.user ?? (hasOwnImage ? undefined : service.user));
    const container = {
      name,
      image: hasOwnImage ? step.image : main.container.image,
      imagePullPolicy: hasOwnImage ? ('IfNotPresent' as const) : main.container.imagePullPolicy,
      args: escapeDollars(step.command),
      workingDir: directoryOf(step.working_dir ?? service.working_dir),
      ...variables,
      volumeMounts: main.container.volumeMounts,
      resources: main.container.resources,
      securityContext: { ...user.ids, ...stepSecurityOf(main.container, step) },
    };
    return {
      container,
      options: {
        user: user.named,
        ulimits: main.options.ulimits,
        fillVolumes: hasOwnImage ? undefined : main.options.fillVolumes,
      },
      secret,
    };
  });
}
