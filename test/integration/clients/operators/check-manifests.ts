/**
 * Applies plain manifests, like `kubectl apply -f` of a chart's release: namespaces first, and then each object without
 * an error.
 */
import type { KubeObject } from '../../../../schemas/meta/object.js';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';

/**
 * Returns the errors for each way of applying them, or '' if there are none. Ignores warnings, which Kubernetes also
 * prints, for example for deprecated versions.
 */
export async function checkManifests(
  k: KubectlSession,
  objects: readonly KubeObject[],
): Promise<Readonly<Record<string, string>>> {
  // Includes the namespaces that the manifests define, because a dry run does not create them.
  const namespaces = new Set(
    objects.flatMap(({ kind, metadata }) => (kind === 'Namespace' ? metadata.name : metadata.namespace) ?? []),
  );
  for (const name of namespaces) await k.run(`create namespace ${name}`);
  const text = objects.map((object) => JSON.stringify(object)).join('\n');
  const findings: Record<string, string> = {};
  for (const way of ['apply --dry-run=server', 'apply', 'apply --server-side --force-conflicts']) {
    const { stderr } = await k.run(`${way} -f -`, { input: text, timeoutMs: 120_000 });
    findings[way] = stderr
      .split('\n')
      .filter((line) => line && !line.startsWith('Warning: '))
      .join('\n');
  }
  await k.run('delete --ignore-not-found --wait=false -f -', { input: text, timeoutMs: 120_000 });
  return findings;
}
