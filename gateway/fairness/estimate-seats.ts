/** Estimates the seats that a request occupies. Only lists, and watches that start with a list, take more than one. */
import type { AccessAttributes } from '../access/authorizer.js';
import type { Query } from '../query.js';

/** The same estimate as in kube-apiserver. */
const OBJECTS_PER_SEAT = 100;

function isLong({ verb, name }: AccessAttributes, query: Query): boolean {
  if (name !== undefined) return false;
  if (verb === 'list') return true;
  if (verb !== 'watch') return false;
  const version = query.get('resourceVersion');
  return query.boolean('sendInitialEvents') ?? (version === '' || version === '0');
}

/** `count` returns the number of objects of the type. */
export function estimateSeats(attributes: AccessAttributes, query: Query, count: () => number): number {
  if (!isLong(attributes, query)) return 1;
  const limit = Number(query.get('limit'));
  const objects = limit > 0 ? Math.min(limit, count()) : count();
  return Math.max(1, Math.ceil(objects / OBJECTS_PER_SEAT));
}

const LONG_SUBRESOURCES = new Set(['attach', 'exec', 'proxy', 'log', 'portforward']);

/** Long-running requests take no seat. Watches are not among them: they hold seats while they initialize. */
export const isLongRunning = ({ subresource }: Pick<AccessAttributes, 'subresource'>): boolean =>
  subresource !== undefined && LONG_SUBRESOURCES.has(subresource);
