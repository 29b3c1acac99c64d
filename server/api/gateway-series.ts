/** The series of a gateway that describe its certificates and the aggregated APIs. */
import { X509Certificate } from 'node:crypto';
import type { Collector } from '../../runtime/metrics/metrics-registry.js';
import { gauge, point } from '../../runtime/metrics/prometheus-text.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';

interface ApiService {
  readonly spec?: { readonly service?: object };
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** `certificates` returns PEMs by name. */
export const gatewaySeries =
  (caches: ResourceCaches, certificates: () => Readonly<Record<string, string>>): Collector =>
  () => {
    const apis = caches.loaded('apiservices.apiregistration.k8s.io')?.list() ?? [];
    const unavailable = apis.map(({ name, object }) => {
      const { spec, status } = object as ApiService;
      const isDown = status?.conditions?.some((found) => found.type === 'Available' && found.status === 'False');
      return point(Number(spec?.service !== undefined && isDown === true), { name });
    });
    const expiries = Object.entries(certificates()).map(([certificate, pem]) =>
      point(new X509Certificate(pem).validToDate.getTime() / 1000, { certificate }),
    );
    return [
      gauge('aggregator_unavailable_apiservice', 'Whether an APIService is unavailable.', unavailable),
      gauge(
        'troupe_certificate_expiration_timestamp_seconds',
        'When a certificate expires, in Unix seconds.',
        expiries,
      ),
    ];
  };
