/** A watched list of a type whose CRD Troupe installs on first use. */
import type { Live } from './live.js';
import type { Resource } from './resource.js';
import { type ListOptions, useList } from './use-list.js';
import { useWindow } from './use-window.js';
import type { ObjectList } from './watched-list.js';

const EMPTY: ObjectList<never> = { items: [], isTruncated: false };

/** Listing such a type would install the CRD on a cluster that has never used it. Counting does not. */
export function useBundledList<T>(
  resource: Resource | undefined,
  options: Pick<ListOptions, 'namespaces' | 'limit'>,
): Live<ObjectList<T>> {
  const count = useWindow(resource && { resource, namespaces: options.namespaces, limit: 0 });
  const list = useList<T>(count.data?.total ? resource : undefined, options);
  return count.data?.total ? list : { ...count, data: count.data && EMPTY };
}
