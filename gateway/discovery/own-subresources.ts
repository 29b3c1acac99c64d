/** Subresources that Troupe adds to Kubernetes' API. Discovery lists them; the OpenAPI documents do not. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { node } from '../../schemas/kinds/core/node.js';
import { pod } from '../../schemas/kinds/pod/pod.js';
import { SITE_TYPE } from '../../schemas/sites/site.js';

type Subresources = KindDefinition['subresources'];

const PLACEMENT: Subresources[number] = { name: 'placement', kind: 'Pod', verbs: ['get'] };
const NODE_STATUSES: Subresources = ['edge', 'network'].map((name) => ({ name, kind: 'Node', verbs: ['get'] }));
const byName = (a: Subresources[number], b: Subresources[number]): number => (a.name < b.name ? -1 : 1);
const POD_SUBRESOURCES = [...pod.subresources, PLACEMENT].sort(byName);
const NODE_SUBRESOURCES = [...node.subresources, ...NODE_STATUSES].sort(byName);
const SITE_REPORT: Subresources[number] = { name: 'report', kind: 'Site', verbs: ['get'] };

/** All subresources that are served for a kind. */
export function servedSubresources({ type, subresources }: KindDefinition): Subresources {
  if (type === pod.type) return POD_SUBRESOURCES;
  if (type === node.type) return NODE_SUBRESOURCES;
  return type === SITE_TYPE ? [SITE_REPORT, ...subresources] : subresources;
}
