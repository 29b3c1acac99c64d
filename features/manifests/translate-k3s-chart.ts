/** Translates k3s' HelmChart, with its HelmChartConfig, into Troupe's HelmChart and the account that k3s creates. Pure. */
import type { ApiObject } from '../../client/session.js';
import { parseYamlText } from '../../schemas/encoding/yaml/parse-yaml.js';
import { HELM_GROUP } from '../../schemas/helm/helm-chart.js';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import { adminAccount } from './admin-account.js';
import { mergeValues, withSetValue } from './chart-values.js';
import type { Warn } from './k3s-fields.js';
import type { Manifest } from './parse-manifests.js';

/** On a translated HelmChart: the file of its HelmChartConfig. */
export const CONFIG_ANNOTATION = 'troupe.dev/manifest-config-file';

/** A HelmChart or HelmChartConfig, with the result of `readK3sSpec`. */
export interface K3sObject extends Manifest {
  readonly spec: JsonObject;
}

/** Throws one line with a position. */
export function translateK3sChart(chart: K3sObject, config: K3sObject | undefined, warn: Warn): readonly ApiObject[] {
  const { metadata } = chart.object;
  const namespace = metadata.namespace || 'default';
  const [account, binding] = adminAccount(namespace, metadata.name);
  if (namespace !== 'kube-system')
    warn(
      chart.describe(`as in k3s, every user who can create pods in ${namespace} can act as its cluster-admin account`),
    );
  const layers = config ? [chart, config] : [chart];
  const { set, values: _values, valuesContent: _content, valuesSecrets: _secrets, ...same } = chart.spec;
  const valuesContent = mergedValuesOf(chart, layers);
  const valuesSecrets = layers.flatMap((layer) => secretsOf(layer, warn));
  const hasInlineConfig = Boolean(config?.spec['values'] ?? config?.spec['valuesContent']);
  if (valuesSecrets.length > 0 && (set !== undefined || (hasInlineConfig && chart.spec['valuesSecrets'])))
    warn(chart.describe('unlike in k3s, valuesSecrets override set and the values of a HelmChartConfig', 'spec'));
  const forceConflicts = config?.spec['forceConflicts'];
  const spec = {
    ...same,
    serviceAccountName: account.metadata.name,
    wait: false, // k3s does not wait for a release's resources either.
    ...(valuesContent !== undefined && { valuesContent }),
    ...(valuesSecrets.length > 0 && { valuesSecrets }),
    ...(forceConflicts !== undefined && { forceConflicts }),
  };
  const annotations = { ...metadata.annotations, ...(config && { [CONFIG_ANNOTATION]: config.file }) };
  // An object exported from k3s has the finalizer of its controller, which nothing would remove.
  const own = { name: metadata.name, namespace, annotations, ...(metadata.labels && { labels: metadata.labels }) };
  return [account, binding, { apiVersion: `${HELM_GROUP}/v1`, kind: 'HelmChart', metadata: own, spec }];
}

/** A lone `valuesContent` is passed on with its comments. */
function mergedValuesOf(chart: K3sObject, layers: readonly K3sObject[]): unknown {
  const sources = layers.flatMap((layer) =>
    ['valuesContent', 'values'].filter((field) => field in layer.spec).map((field) => ({ layer, field })),
  );
  const { set = {} } = chart.spec;
  if (!isJsonObject(set)) throw new Error(chart.describe('spec.set must be a map', 'spec.set'));
  const keys = Object.keys(set).toSorted();
  const [first] = sources;
  if (keys.length === 0 && sources.length <= 1 && first?.field !== 'values') return first?.layer.spec['valuesContent'];
  let values = sources.map(({ layer, field }) => valuesIn(layer, field)).reduce(mergeValues, {});
  for (const key of keys) {
    try {
      values = withSetValue(values, key, set[key]);
    } catch (error) {
      throw new Error(chart.describe(`spec.set: ${(error as Error).message}`, 'spec.set'), { cause: error });
    }
  }
  return JSON.stringify(values, undefined, 2);
}

function valuesIn({ spec, describe }: K3sObject, field: string): JsonObject {
  try {
    const given = spec[field];
    const values = field === 'valuesContent' && typeof given === 'string' ? (parseYamlText(given).value ?? {}) : given;
    if (isJsonObject(values)) return values;
    throw new Error('the values must be a map');
  } catch (error) {
    throw new Error(describe(`spec.${field}: ${(error as Error).message}`, `spec.${field}`), { cause: error });
  }
}

function secretsOf({ spec: { valuesSecrets = [] }, describe }: K3sObject, warn: Warn): readonly unknown[] {
  if (!Array.isArray(valuesSecrets)) throw new Error(describe('it must be a list', 'spec.valuesSecrets'));
  return valuesSecrets.filter((secret: unknown, at) => {
    const keys = isJsonObject(secret) ? (secret['keys'] ?? []) : undefined;
    if (!Array.isArray(keys) || keys.length > 0) return true;
    warn(describe(`spec.valuesSecrets[${at}] has no effect: it names no keys`, `spec.valuesSecrets[${at}]`));
    return false;
  });
}
