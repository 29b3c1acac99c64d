/** The API groups whose CRDs come with Troupe. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { bundleNameOf } from '../../schemas/custom/crd-bundles.js';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { gatewayClassFeed } from '../../schemas/messages/gateway-feeds.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { prometheusMetricDefinition } from '../../schemas/monitoring/prometheus-metric.js';
import { schedulingDefinitions } from '../../schemas/scheduling/scheduling-definitions.js';
import { siteDefinition } from '../../schemas/sites/site-definition.js';
import { gatewayApiNames } from './gateway-api-names.js';

/** CRDs of one API group that are installed together. */
export interface Bundle {
  /** One of `BUNDLE_NAMES`. */
  readonly name: string;
  /** The subject of an error message. */
  readonly title: string;
  /** The CRDs as discovery lists them. They need no schemas. */
  readonly names: readonly CustomResourceDefinition[];
  /** Whether an installed CRD is from this bundle. If one is not, the others are never added. */
  isOurs(installed: KubeObject): boolean;
  /** Returns the complete CRDs, as new objects. */
  load(): Promise<readonly CustomResourceDefinition[]>;
  /** Waits briefly for the objects that controllers create once the types are served. */
  settle?(caches: ResourceCaches, clock: Clock): Promise<void>;
}

/** The wait for the GatewayClass is short, because none is created if the ingress proxy is disabled. */
const CLASS_WITHIN_MS = 2_000;
const CHECK_INTERVAL_MS = 20;
const VERSION = 'v1.6.3';
const NOTE = 'gateway.networking.k8s.io/';

const gatewayApi: Bundle = {
  name: 'gateway-api',
  title: 'the Gateway API',
  names: gatewayApiNames,
  isOurs: ({ metadata: { annotations = {} } }) =>
    annotations[`${NOTE}bundle-version`] === VERSION && annotations[`${NOTE}channel`] === 'standard',
  load: async () => (await import('./gateway-api-definitions.js')).gatewayApiDefinitions(),
  // Troupe's GatewayClass is usually the first object that users request.
  async settle(caches, clock) {
    const classes = await caches.of(gatewayClassFeed.type);
    for (const deadlineMs = clock.monotonic() + CLASS_WITHIN_MS; classes.size === 0 && clock.monotonic() < deadlineMs;)
      await sleep(clock, CHECK_INTERVAL_MS);
  },
};

const nameOf = ({ spec }: CustomResourceDefinition): string => bundleNameOf(spec.group, spec.names.kind)!;

const ownBundle = (definitions: readonly CustomResourceDefinition[]): Bundle => ({
  name: nameOf(definitions[0]!),
  title: `the API group ${definitions[0]!.spec.group}`,
  names: definitions,
  isOurs: () => true,
  load: async () => structuredClone(definitions),
});

/** Returns all bundles, given the features' sets of CRDs. The sets of the group troupe.dev form one bundle. */
export function bundlesWith(sets: readonly (readonly CustomResourceDefinition[])[]): readonly Bundle[] {
  const shared = sets.filter(([first]) => first?.spec.group === siteDefinition.spec.group);
  const separate = sets.filter((set) => !shared.includes(set));
  const own = [[siteDefinition, prometheusMetricDefinition, ...shared.flat()], schedulingDefinitions, ...separate];
  return [gatewayApi, ...own.map(ownBundle)];
}
