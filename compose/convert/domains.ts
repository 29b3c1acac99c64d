/** Publishes a service at its domains, and prepares its pods for updates that lose no request. */
import { CLUSTER_ISSUER, domainSecretName } from '../../schemas/domains/issuance.js';
import type { Container, PodTemplateSpec } from '../../schemas/meta/object.js';
import { INT32_MAX } from './commands.js';
import type { Manifest } from './conversion.js';
import { EXTENSION } from './domain-settings.js';
import { usesHostNetwork } from './networks.js';
import { isOnePerNode, type PlannedService } from './placement.js';
import { manifestOf, selectorOf } from './scope.js';

/** The Service and the policy refer to the port by name, so old and new pods may listen on different ports. */
const PORT_NAME = 'domain-http';
const SERVICE_PORT = 80;
/** Time for the requests in flight, because many programs exit at once on SIGTERM. */
const DRAIN_SECONDS = 5;

/** Whether the file lets two versions of a service with a domain run side by side. Its image may still have volumes. */
export function mayOverlap(planned: PlannedService): boolean {
  const { project, service, mode } = planned.scope;
  if (!planned.domain || mode.kind === 'Job' || service.deploy?.update_config?.order === 'stop-first') return false;
  if (isOnePerNode(planned) || usesHostNetwork(project, service)) return false;
  return [...planned.mounts.values()].every(
    ({ volume, options }) => options?.readOnly || volume.secret || volume.configMap || volume.emptyDir?.medium,
  );
}

export function withDomainPort(planned: PlannedService, template: PodTemplateSpec): PodTemplateSpec {
  if (!planned.domain) return template;
  const { port } = planned.domain;
  const spec = template.spec!;
  const main = spec.containers[0]!;
  const { ports = [], lifecycle } = main;
  const listed = ports.find(({ containerPort, protocol }) => containerPort === port && protocol === 'TCP');
  const drains =
    (mayOverlap(planned) || planned.scope.service.deploy?.update_config?.order === 'start-first') &&
    !lifecycle?.preStop;
  const container: Container = {
    ...main,
    ports: [
      ...ports.filter((other) => other !== listed),
      { ...listed, name: PORT_NAME, containerPort: port, protocol: 'TCP' },
    ],
    // A startup probe leaves readiness to the health check of the file or image. It never restarts a slow container.
    startupProbe: { tcpSocket: { port }, periodSeconds: 1, failureThreshold: INT32_MAX },
    lifecycle: drains ? { ...lifecycle, preStop: { sleep: { seconds: DRAIN_SECONDS } } } : lifecycle,
  };
  const terminationGracePeriodSeconds = spec.terminationGracePeriodSeconds! + (drains ? DRAIN_SECONDS : 0);
  return { ...template, spec: { ...spec, containers: [container], terminationGracePeriodSeconds } };
}

/** Each domain has its own Ingress and certificate, so that one with a wrong DNS record does not block the others. */
function objectsOf({ scope, domain: settings }: PlannedService): Manifest[] {
  if (!settings) return [];
  // The headless Service also lists pods that are not ready.
  const name = scope.names.take(`${scope.objectName}-domain`);
  const selector = selectorOf(scope);
  const ports = [{ name: 'http', port: SERVICE_PORT, targetPort: PORT_NAME, protocol: 'TCP' }];
  // The proxies run on the nodes, which no peer of a policy selects.
  const ingress = [{ ports: [{ port: PORT_NAME, protocol: 'TCP' }] }];
  const policy = { podSelector: { matchLabels: selector }, policyTypes: ['Ingress'], ingress };
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: SERVICE_PORT } } } }];
  return [
    manifestOf(scope, 'NetworkPolicy', `domain.${scope.objectName}`, { spec: policy }),
    manifestOf(scope, 'Service', name, { spec: { selector, ports } }),
    ...settings.domains.map((host) => {
      const tls = host.endsWith('.localhost') ? undefined : [{ hosts: [host], secretName: domainSecretName(host) }];
      const spec = { tls, rules: [{ host, http: { paths } }] };
      const own = tls && { annotations: { [CLUSTER_ISSUER]: settings.issuer } };
      return manifestOf(scope, 'Ingress', `domain.${host}`, { spec }, own);
    }),
  ];
}

/** Refuses a domain that two services have. */
export function domainObjects(services: readonly PlannedService[]): Manifest[] {
  const owners = new Map<string, string>();
  for (const { scope, domain: settings } of services)
    for (const domain of settings?.domains ?? []) {
      const owner = owners.get(domain);
      if (owner === undefined) owners.set(domain, scope.name);
      else scope.notices.refuse('invalid-value', scope.at(EXTENSION, 'domains'), `service ${owner} also has ${domain}`);
    }
  return services.flatMap(objectsOf);
}
