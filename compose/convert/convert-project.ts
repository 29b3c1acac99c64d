/** Converts a Compose project to Kubernetes objects. See docs/reference/compose.md. */
import { stackLabels } from '../../schemas/stacks/stack-labels.js';
import type { LoadedProject } from '../project.js';
import { checkKeys } from './check-keys.js';
import type { Conversion, ConvertedService, Facts, Manifest } from './conversion.js';
import { headlessServices } from './dns-names.js';
import { readDomainSettings } from './domain-settings.js';
import { domainObjects, withDomainPort } from './domains.js';
import { planMounts } from './mounts.js';
import { membershipLabels, membershipsOf, policiesOf, withNamedNetworksShared } from './networks.js';
import { compareText, Notices } from './notices.js';
import { namespaceOf, ServiceNames } from '../../schemas/stacks/object-names.js';
import { type Placement, type PlannedService, placeServices } from './placement.js';
import { podTemplateOf } from './pod-template.js';
import { checkPortConflicts, openPortsOf, planPorts, publishingServices } from './ports.js';
import { awaitedServices, runModeOf } from './run-mode.js';
import { metadataOf, type ProjectScope, type ServiceScope } from './scope.js';
import { dependenciesOf, startOrder } from './start-order.js';
import { validateObjects } from './validate-objects.js';
import { withPodSettings } from './pod-settings.js';
import { startFirstOf, workloadOf } from './workload.js';

const mountedObjects = ({ mounts }: PlannedService): Manifest[] =>
  [...mounts.values()].flatMap(({ object }) => object ?? []);

const belongsToService = ({ metadata }: Manifest): boolean => stackLabels.service in metadata.labels;

function planServices(shared: ProjectScope): PlannedService[] {
  const { project, notices } = shared;
  const awaited = awaitedServices(project);
  return startOrder(project, notices).map((name) => {
    const service = project.services[name]!;
    const scope: ServiceScope = {
      ...shared,
      name,
      service,
      objectName: shared.names.of(name),
      mode: runModeOf(name, service, awaited.has(name), notices),
      at: (...keys) => ['services', name, ...keys],
    };
    return { scope, mounts: planMounts(scope), ports: planPorts(scope), domain: readDomainSettings(scope) };
  });
}

function convertService(planned: PlannedService, placement: Placement): ConvertedService {
  const { name, project, mode } = planned.scope;
  const { template, secrets } = podTemplateOf(planned, placement);
  const workload = withPodSettings(planned, workloadOf(planned, withDomainPort(planned, template)));
  validateObjects(planned, workload);
  return {
    name,
    objects: [...secrets, ...mountedObjects(planned).filter(belongsToService)],
    workload,
    startFirst: startFirstOf(planned),
    mustComplete: mode.mustComplete,
    dependsOn: dependenciesOf(project, name),
    ports: planned.ports.map(({ source: _source, path: _path, ...port }) => port),
  };
}

/** Policies come first, so that nothing is reachable before it is isolated. */
function sharedObjects(services: readonly PlannedService[]): Manifest[] {
  const groups = [
    services.flatMap(({ scope, ports }) => policiesOf(scope, openPortsOf(ports))),
    services.flatMap(mountedObjects).filter((object) => !belongsToService(object)),
    headlessServices(services.map(({ scope }) => scope)),
    services.flatMap(({ scope, ports }) => publishingServices(scope, ports)),
    domainObjects(services),
  ];
  return groups.flatMap((objects) => {
    const byName = new Map(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
    return [...byName].sort(([a], [b]) => compareText(a, b)).map(([, object]) => object);
  });
}

function namespaceManifest(scope: ProjectScope): Manifest {
  const memberships = Object.values(scope.project.services).flatMap((service) => membershipsOf(scope.project, service));
  const shared = memberships.filter(({ isShared }) => isShared).sort((a, b) => compareText(a.label, b.label));
  const metadata = { name: scope.namespace, ...metadataOf(scope, { labels: membershipLabels(shared) }) };
  return { apiVersion: 'v1', kind: 'Namespace', metadata };
}

/** Pure and deterministic. Bad input does not throw: the result lists every refusal. */
export function convertProject(loaded: LoadedProject, facts: Facts): Conversion {
  const project = withNamedNetworksShared(loaded);
  const notices = new Notices(loaded);
  const namespace = facts.namespace ?? namespaceOf(project.name);
  const scope = { loaded, project, facts, namespace, notices, names: new ServiceNames(Object.keys(project.services)) };
  checkKeys(project, notices);
  const planned = planServices(scope);
  checkPortConflicts(planned);
  const placements = placeServices(planned);
  const objects = {
    namespace: namespaceManifest(scope),
    shared: sharedObjects(planned),
    services: planned.map((service) => convertService(service, placements.get(service)!)),
  };
  // The round trip drops undefined fields, and copies what several objects share.
  const plain = JSON.parse(JSON.stringify(objects)) as typeof objects;
  return { ...plain, warnings: notices.warnings, refusals: notices.refusals };
}
