/**
 * Resolves the backend of an Ingress to a pool. Requests for an invalid backend get 503, and an event reports the
 * cause.
 */
import { hash } from 'node:crypto';
import type { IIngressBackend } from '../../schemas/api/networking-v1.js';
import type { ServicePortItem } from '../../schemas/messages/service-feeds.js';
import type { WeightedTarget } from '../proxy/routing-table.js';
import type { PoolSettings } from './annotations/pool-settings.js';
import type { IngressDraft, OwnIngress } from './ingress-sources.js';

const PLAIN = JSON.stringify({ protocol: 'http' } satisfies PoolSettings);

export function targetOf(
  draft: IngressDraft,
  ingress: OwnIngress,
  backend: IIngressBackend,
  settings: PoolSettings,
  namespace = ingress.namespace,
): WeightedTarget {
  const weight = 1;
  const unserved = (reason: string, answer: string, message: string): WeightedTarget => {
    draft.warn(ingress, reason, message);
    return { weight, answer: { status: 503, reason: answer } };
  };
  const { service: wanted, resource } = backend;
  if (!wanted)
    return unserved(
      'UnservedBackend',
      'resource',
      `resource backend ${resource?.kind} ${resource?.name} is not supported; use a Service`,
    );
  const key = `${namespace}/${wanted.name}`;
  const service = draft.sources.services.get(key);
  if (!service) return unserved('ServiceNotFound', 'no-service', `Service ${key} was not found`);
  if (service.type === 'ExternalName') {
    return unserved(
      'UnservedBackend',
      'external-name',
      `Service ${key} is of type ExternalName, which is not supported as a backend`,
    );
  }
  const port = service.ports.find((servicePort) => matchesPort(servicePort, wanted.port));
  if (!port) {
    const name = wanted.port?.name ?? wanted.port?.number;
    return unserved('ServicePortNotFound', 'no-port', `Service ${key} has no TCP port ${name}`);
  }
  const id = `${namespace}.${wanted.name}.${port.port}${suffixOf(settings)}`;
  draft.pools[id] ??= { source: `${key}:${port.port}`, ...settings, service: key, port: port.name };
  return { weight, pool: id };
}

/** The same endpoints form a separate pool for each distinct set of connection settings. */
function suffixOf(settings: PoolSettings): string {
  const text = JSON.stringify(settings);
  return text === PLAIN ? '' : `.${hash('sha1', text).slice(0, 8)}`;
}

/** A backend refers to the Service's port, never to the pods' target port. */
const matchesPort = (port: ServicePortItem, wanted: NonNullable<IIngressBackend['service']>['port'] = {}): boolean =>
  port.protocol === 'TCP' && (wanted.name ? port.name === wanted.name : port.port === wanted.number);
