/** The HelmChart of an add-on: what it contains, and what its status means. Pure. */
import type { ApiObject } from '../../../client/session.js';
import { adminAccount } from '../../../features/manifests/admin-account.js';
import { HELM_GROUP, type HelmChart, type HelmChartSpec } from '../../../schemas/helm/helm-chart.js';
import type { Addon } from './catalogue.js';

/** Only administrators can run pods here, so nobody else can act as an add-on's cluster-admin account. */
export const ADDON_NAMESPACE = 'kube-system';
/** On the objects that `enable` creates. An object without it is never changed. */
export const ADDON_LABEL = 'troupe.dev/addon';
const VERSION_ANNOTATION = 'troupe.dev/addon-version';

export interface AddonChanges {
  readonly upgrade?: boolean | undefined;
  readonly repo?: string | undefined;
  /** The archive in base64. */
  readonly chartContent?: string | undefined;
  readonly values?: HelmChartSpec['values'];
}

export interface AddonState {
  readonly name: string;
  /** `Unmanaged` means that a HelmChart of this name exists, but not as an add-on. */
  readonly status: 'Disabled' | 'Pending' | 'Ready' | 'Failed' | 'Disabling' | 'Unmanaged' | 'Unknown';
  readonly version?: string | undefined;
  readonly catalogueVersion: string;
  readonly namespace: string;
  readonly description: string;
  readonly message?: string | undefined;
}

export const isAddon = ({ metadata }: Pick<ApiObject, 'metadata'>): boolean =>
  metadata.labels?.[ADDON_LABEL] !== undefined;

/** The version and digest to install. An enabled add-on keeps its own, whatever the catalogue has, until `upgrade`. */
export function pinOf(addon: Addon, chart: HelmChart | undefined, upgrade = false) {
  if (!chart || upgrade) return { version: addon.version, digest: addon.digest };
  return { version: versionOf(chart), digest: chart.spec.digest };
}

const versionOf = ({ spec, metadata }: HelmChart) => spec.version ?? metadata.annotations?.[VERSION_ANNOTATION];

/** Returns the objects to apply, with the HelmChart last. What `changes` omits stays. Throws one line. */
export function addonObjects(addon: Addon, chart: HelmChart | undefined, changes: AddonChanges): ApiObject[] {
  const { name } = addon;
  const { version, digest } = pinOf(addon, chart, changes.upgrade);
  const keepsArchive = chart?.spec.chartContent !== undefined && (changes.repo ?? changes.chartContent) === undefined;
  if (keepsArchive && digest !== chart.spec.digest)
    throw new Error(`${name} was installed from an archive: add --archive ${name}-${version}.tgz, or --repo URL`);
  const chartContent = keepsArchive ? chart.spec.chartContent : changes.chartContent;
  const [account, binding] = adminAccount(ADDON_NAMESPACE, name);
  const spec = {
    serviceAccountName: account.metadata.name,
    ...(chartContent === undefined ? downloadOf(addon, chart, changes) : { chartContent }),
    digest,
    targetNamespace: addon.namespace,
    createNamespace: true,
    deletionPolicy: 'Uninstall',
    valuesContent: chart && !changes.upgrade ? chart.spec.valuesContent : JSON.stringify(addon.values),
    values: changes.values ?? chart?.spec.values,
  };
  const metadata = { name, namespace: ADDON_NAMESPACE, annotations: { [VERSION_ANNOTATION]: version ?? '' } };
  const objects: ApiObject[] = [
    account,
    binding,
    { apiVersion: `${HELM_GROUP}/v1`, kind: 'HelmChart', metadata, spec },
  ];
  return objects.map((object) => ({ ...object, metadata: { ...object.metadata, labels: { [ADDON_LABEL]: name } } }));
}

/** `upgrade` keeps a mirror, but replaces the project's own repository with the pinned URL. */
function downloadOf(
  addon: Addon,
  chart: HelmChart | undefined,
  { repo: given, upgrade }: AddonChanges,
): Pick<HelmChartSpec, 'chart' | 'repo' | 'version'> {
  const repo = given ?? (upgrade && chart?.spec.repo === addon.repo ? undefined : chart?.spec.repo);
  if (repo !== undefined) return { chart: addon.name, repo, version: pinOf(addon, chart, upgrade).version };
  return { chart: (upgrade ? undefined : chart?.spec.chart) ?? addon.archiveUrl };
}

export function stateOf(addon: Addon, chart: HelmChart | undefined): AddonState {
  const { name, version: catalogueVersion, namespace, description } = addon;
  const state = (status: AddonState['status'], message?: string): AddonState => ({
    name,
    status,
    version: chart && versionOf(chart),
    catalogueVersion,
    namespace,
    description,
    message,
  });
  if (!chart) return state('Disabled');
  if (!isAddon(chart))
    return state('Unmanaged', `the HelmChart ${ADDON_NAMESPACE}/${name} exists, but was not created as an add-on`);
  const [ready] = chart.status?.conditions ?? [];
  const current = ready?.observedGeneration === chart.metadata.generation ? ready : undefined;
  if (current?.status === 'False') return state('Failed', current.message);
  if (chart.metadata.deletionTimestamp)
    return state('Disabling', current?.status === 'Unknown' ? current.message : undefined);
  return state(current?.status === 'True' ? 'Ready' : 'Pending', current?.message);
}
