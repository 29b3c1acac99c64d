/** Subresources that Troupe adds to Kubernetes' API. Discovery lists them; the OpenAPI documents do not. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { pod } from '../../schemas/kinds/pod/pod.js';
import { SITE_TYPE } from '../../schemas/sites/site.js';

type Subresources = KindDefinition['subresources'];

const PLACEMENT: Subresources[number] = { name: 'placement', kind: 'Pod', verbs: ['get'] };
const POD_SUBRESOURCES = [...pod.subresources, PLACEMENT].sort((a, b) => (a.name < b.name ? -1 : 1));
const SITE_REPORT: Subresources[number] = { name: 'report', kind: 'Site', verbs: ['get'] };

/** All subresources that are served for a kind. */
export function servedSubresources({ type, subresources }: KindDefinition): Subresources {
  if (type === pod.type) return POD_SUBRESOURCES;
  return type === SITE_TYPE ? [SITE_REPORT, ...subresources] : subresources;
}
