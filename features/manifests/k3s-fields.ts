/** The fields of k3s' HelmChart and HelmChartConfig (helm.cattle.io/v1), and what becomes of each. Pure. */
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import type { Manifest } from './parse-manifests.js';

export type Warn = (message: string) => void;

const CONFIG_FIELDS = ['values', 'valuesContent', 'valuesSecrets', 'forceConflicts'];
const DOWNLOAD_FIELDS = ['repo', 'version', 'repoCA', 'authSecret', 'insecureSkipTLSVerify'];
const REGISTRY_FIELDS = ['dockerRegistrySecret', 'plainHTTP'];
const RELEASE_FIELDS = ['targetNamespace', 'createNamespace', 'timeout', 'takeOwnership', 'set'];
const CHART_FIELDS = ['chart', 'chartContent', ...DOWNLOAD_FIELDS, ...REGISTRY_FIELDS, ...RELEASE_FIELDS];

const NO_JOB = 'Helm runs in the control plane, not in a Job';
const withoutEffect: ReadonlyMap<string, string> = new Map(
  Object.entries({
    bootstrap: NO_JOB,
    jobImage: NO_JOB,
    podSecurityContext: NO_JOB,
    securityContext: NO_JOB,
    backOffLimit: 'a failed release is retried without a limit',
    failurePolicy: 'a failed release is retried, and never uninstalled',
    helmVersion: 'Helm 4 is always used',
    serverSide: "Helm's default is used",
    driver: 'releases are stored in Secrets',
    authPassCredentials: "credentials are sent only to the repository's host",
    repoCAConfigMap: 'put the certificates into repoCA',
  }),
);

/** Returns the fields of the spec that have an effect, and warns of the others. Throws one line for an unknown field. */
export function readK3sSpec({ object, describe }: Manifest, warn: Warn): JsonObject {
  const stray = Object.keys(object).find((key) => !['apiVersion', 'kind', 'metadata', 'spec', 'status'].includes(key));
  if (stray !== undefined) throw new Error(describe(`unknown field "${stray}"`, stray));
  const given: unknown = object.spec ?? {};
  if (!isJsonObject(given)) throw new Error(describe('spec must be a map', 'spec'));
  const known = object.kind === 'HelmChart' ? [...CHART_FIELDS, ...CONFIG_FIELDS] : CONFIG_FIELDS;
  const spec: JsonObject = {};
  for (const [key, value] of Object.entries(given)) {
    if (!known.includes(key) && !withoutEffect.has(key))
      throw new Error(describe(`unknown field "spec.${key}"`, `spec.${key}`));
    if (value === null || value === '') continue;
    const reason = withoutEffect.get(key) ?? whyUnused(key, given);
    if (reason === undefined) spec[key] = value;
    else warn(describe(`spec.${key} has no effect: ${reason}`, `spec.${key}`));
  }
  return spec;
}

/** k3s ignores the fields that do not fit the chart's source, which Troupe's HelmChart would reject. */
function whyUnused(key: string, { chart, chartContent }: JsonObject): string | undefined {
  const source = typeof chart === 'string' ? chart : '';
  const isOfDownload = [...DOWNLOAD_FIELDS, ...REGISTRY_FIELDS].includes(key);
  if (chartContent && (isOfDownload || key === 'chart')) return 'chartContent is set';
  if (isOfDownload && isLocalArchive(source)) return 'the chart is an archive in the manifests directory';
  if (REGISTRY_FIELDS.includes(key) && !source.startsWith('oci://')) return 'the chart is not in an OCI registry';
  const isUnused = (key === 'repo' && source.includes('://')) || (key === 'version' && /^https?:/.test(source));
  return isUnused ? 'chart is a URL' : undefined;
}

/** k3s serves the files of its `static` directory under this URL. */
export const K3S_STATIC_URL = 'https://%{KUBERNETES_API}%/static/';

export const isLocalArchive = (chart: string): boolean =>
  chart.startsWith(K3S_STATIC_URL) || (!chart.includes('://') && /\.(tgz|tar\.gz)$/i.test(chart));
