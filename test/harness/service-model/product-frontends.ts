/**
 * Computes the Service frontends that Troupe derives from generated objects, for comparison with the reference model.
 */
import { endpointSliceFeed, serviceFeed } from '../../../schemas/messages/service-feeds.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { FrontendClaims } from '../../../networking/services/frontend-claims.js';
import { type Frontend, frontendsOf } from '../../../networking/services/frontends.js';
import { type GeneratedCluster, NODE_ADDRESS } from './generated-services.js';

export function productFrontends({ services, slices, zone }: GeneratedCluster): readonly Frontend[] {
  const claims = new FrontendClaims();
  const place = { node: 'a', zone: zone || undefined, addresses: [NODE_ADDRESS] };
  const ends = slices.map((slice, i) =>
    endpointSliceFeed.project({
      metadata: { name: `slice-${i}`, namespace: 'shop', labels: { 'kubernetes.io/service-name': slice.service } },
      addressType: 'IPv4',
      ports: slice.ports,
      endpoints: slice.endpoints,
    } as unknown as KubeObject),
  );
  for (const { name, spec, ingress } of services) {
    const object = { metadata: { name, namespace: 'shop' }, spec, status: { loadBalancer: { ingress } } };
    const item = serviceFeed.project(object as unknown as KubeObject);
    const own = ends.flatMap((slice) => (slice?.service === `shop/${name}` ? slice : []));
    if (item) claims.put(`shop/${name}`, frontendsOf(item, own, place));
  }
  return Array.from(claims.all(), ({ front }) => front);
}
