/** Subresources that Troupe adds to Kubernetes' API. Discovery lists them; the OpenAPI documents do not. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { pod } from '../../schemas/kinds/pod/pod.js';

type Subresources = KindDefinition['subresources'];

const PLACEMENT: Subresources[number] = { name: 'placement', kind: 'Pod', verbs: ['get'] };
const POD_SUBRESOURCES = [...pod.subresources, PLACEMENT].sort((a, b) => (a.name < b.name ? -1 : 1));

/** All subresources that are served for a kind. */
export const servedSubresources = ({ type, subresources }: KindDefinition): Subresources =>
  type === pod.type ? POD_SUBRESOURCES : subresources;
