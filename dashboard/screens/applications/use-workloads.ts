import { useMemo } from 'react';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Live } from '../../data/live.js';
import { type ListOptions, useList } from '../../data/use-list.js';
import { WORKLOAD_RESOURCES } from '../rollouts/workload.js';

export interface Workloads {
  readonly items: readonly KubeObject[];
  readonly isTruncated: boolean;
  /** The kinds that could not be listed. */
  readonly missing: readonly string[];
}

/** The workloads of all kinds. It fails only if no kind can be listed. Without options, nothing is loaded. */
export function useWorkloads(options: ListOptions | undefined): Live<Workloads> {
  const kinds = [...WORKLOAD_RESOURCES];
  // The number of hooks is constant.
  const lists = kinds.map(([, resource]) => useList(options && resource, options));
  const isLoading = lists.some((list) => list.isLoading);
  const data = useMemo(() => {
    if (isLoading || lists.every((list) => !list.data)) return undefined;
    return {
      items: kinds.flatMap(([kind], at) => lists[at]!.data?.items.map((item) => ({ ...item, kind })) ?? []),
      isTruncated: lists.some((list) => list.data?.isTruncated),
      missing: kinds.filter((_, at) => !lists[at]!.data).map(([kind]) => kind),
    };
  }, [isLoading, ...lists.map((list) => list.data)]);
  return { data, isLoading, error: data || isLoading ? undefined : lists[0]!.error };
}
