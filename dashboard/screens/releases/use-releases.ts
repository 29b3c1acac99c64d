/** Follows the metadata of Helm's Secrets, and the objects of helm.troupe.dev. */
import { useMemo } from 'react';
import { HELM_GROUP, type HelmChart, releaseOfChart, type ReleaseName } from '../../../schemas/helm/helm-chart.js';
import type { HelmRollback } from '../../../schemas/helm/helm-rollback.js';
import type { ApiError } from '../../api/api-error.js';
import type { Live } from '../../data/live.js';
import { type Resource, resources } from '../../data/resource.js';
import { useBundledList } from '../../data/use-bundled-list.js';
import { useList } from '../../data/use-list.js';
import { groupReleases, type Release } from './release.js';

const HELM_CHARTS: Resource = { group: HELM_GROUP, version: 'v1', plural: 'helmcharts' };
export const HELM_ROLLBACKS: Resource = { ...HELM_CHARTS, plural: 'helmrollbacks' };
const SECRETS_MAX = 2_000;

export interface Releases {
  readonly items: readonly Release[];
  readonly isTruncated: boolean;
  /** Why only the releases of HelmCharts are known, and none of their revisions. */
  readonly secretsError: ApiError | undefined;
}

/**
 * With a name, finds that release with all its revisions. Without one, it leaves out superseded revisions, which are
 * most of the Secrets.
 */
export function useReleases(namespaces: readonly string[], name?: string): Live<Releases> {
  const secrets = useList(resources.secrets, {
    namespaces,
    labelSelector: `owner=helm,${name ? `name=${name}` : 'status!=superseded'}`,
    fieldSelector: 'type=helm.sh/release.v1',
    metadataOnly: true,
    limit: SECRETS_MAX,
  });
  // A HelmChart can be in another namespace than its release.
  const charts = useBundledList<HelmChart>(HELM_CHARTS, {});
  const data = useMemo(() => {
    const own = (charts.data?.items ?? []).filter((chart) => {
      const release = releaseOfChart(chart);
      return (namespaces.length === 0 || namespaces.includes(release.namespace)) && (!name || release.name === name);
    });
    if (secrets.isLoading || (own.length === 0 && !secrets.data)) return undefined;
    return {
      items: groupReleases(secrets.data?.items ?? [], own),
      isTruncated: Boolean(secrets.data?.isTruncated || charts.data?.isTruncated),
      secretsError: secrets.data ? undefined : secrets.error,
    };
  }, [secrets.data, secrets.error, secrets.isLoading, charts.data, namespaces.join(), name]);
  // An empty result is not final until the HelmCharts are known.
  if (secrets.isLoading || (charts.isLoading && !data?.items.length))
    return { data: undefined, error: undefined, isLoading: true };
  return { data, error: data ? undefined : secrets.error, isLoading: false };
}

/** The release's newest HelmRollback, if the user may list them. */
export function useLastRollback({ namespace, name }: ReleaseName): HelmRollback | undefined {
  const isFinished = ({ status }: HelmRollback) => Boolean(status?.completionTime);
  const order = (rollback: HelmRollback) => `${rollback.metadata.creationTimestamp} ${isFinished(rollback) ? 0 : 1}`;
  return useBundledList<HelmRollback>(HELM_ROLLBACKS, { namespaces: [namespace] })
    .data?.items.filter(({ spec }) => spec.releaseName === name)
    .sort((a, b) => (order(a) < order(b) ? -1 : 1))
    .at(-1);
}
