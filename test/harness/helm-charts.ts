/** Builds charts and the objects of helm.troupe.dev for tests. */
import { gzipSync } from 'node:zlib';
import { tarArchive } from '../../node-agent/containers/tar-archive.js';
import type { HelmChartSpec } from '../../schemas/helm/helm-chart.js';

/** Returns a chart archive. Objects are written as JSON. */
export function chartArchive(
  files: Readonly<Record<string, string | object>>,
  name = 'app',
  version = '1.0.0',
): Buffer {
  const entries = Object.entries({ 'Chart.yaml': { apiVersion: 'v2', name, version }, ...files }).map(
    ([file, content]) => ({
      kind: 'file' as const,
      name: `${name}/${file}`,
      content: Buffer.isBuffer(content)
        ? content
        : Buffer.from(typeof content === 'string' ? content : JSON.stringify(content)),
      mode: 0o644,
    }),
  );
  return gzipSync(tarArchive(entries));
}

/** A ConfigMap `RELEASE-suffix` whose key `value` is the template expression `value`. */
export const configMapTemplate = (suffix: string, value = '.Values.value', hook?: string): string => `
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-${suffix}
  annotations: {${hook ? `helm.sh/hook: "${hook}"` : ''}}
data:
  value: {{ ${value} | toString | quote }}
`;

export const helmChartOf = (name: string, spec: Partial<HelmChartSpec>) => ({
  apiVersion: 'helm.troupe.dev/v1',
  kind: 'HelmChart',
  metadata: { name },
  spec: { serviceAccountName: 'installer', ...spec },
});

/** As the dashboard creates it. */
export const helmRollbackOf = (releaseName: string, revision: number) => ({
  apiVersion: 'helm.troupe.dev/v1',
  kind: 'HelmRollback',
  metadata: { generateName: `${releaseName}-` },
  spec: { releaseName, revision },
});
