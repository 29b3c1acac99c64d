/** Helm releases as Helm 4 stores them, for tests that do not run it. */
import { gzipSync } from 'node:zlib';
import type { Manifest } from './dashboard-cluster.js';

interface RevisionOptions {
  readonly status?: string;
  readonly chartVersion?: string;
  readonly description?: string;
  readonly notes?: string;
  readonly password?: string;
  /** Adds a PersistentVolumeClaim of this name to the manifest. */
  readonly claim?: string;
  /** Replaces the compressed JSON. */
  readonly content?: Uint8Array;
}

const TIME = '2026-01-01T00:00:00.123456789Z';

export function aReleaseSecret(
  namespace: string,
  name: string,
  version: number,
  options: RevisionOptions = {},
): Manifest {
  const { status = 'deployed', chartVersion = '1.0.0', password, claim, notes } = options;
  const { description = version === 1 ? 'Install complete' : 'Upgrade complete' } = options;
  const documents = [
    `apiVersion: v1\nkind: Secret\nmetadata: {name: ${name}}\nstringData:\n  password: "${password ?? 'none'}"\n`,
    `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: "${name}"\nspec:\n  replicas: 2\n`,
    ...(claim ? [`apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: ${claim}\n`] : []),
  ];
  const release = {
    name,
    info: { first_deployed: TIME, last_deployed: TIME, description, status, notes },
    chart: {
      metadata: { name: `${name}-chart`, version: chartVersion, apiVersion: 'v2', appVersion: `${version}.4` },
      templates: [],
      values: { password: 'none', replicas: 2 },
    },
    config: password && { password },
    manifest: documents.map((text) => `---\n# Source: ${name}-chart/templates/all.yaml\n${text}`).join(''),
    version,
    namespace,
    apply_method: 'ssa',
  };
  const content = Buffer.from(options.content ?? gzipSync(JSON.stringify(release)));
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'helm.sh/release.v1',
    metadata: {
      name: `sh.helm.release.v1.${name}.v${version}`,
      namespace,
      labels: { name, owner: 'helm', status, version: String(version) },
    },
    data: { release: Buffer.from(content.toString('base64')).toString('base64') },
  };
}
