/**
 * `troupe access enforce`: switches a cluster created by an older version from reporting access violations to denying
 * them.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { ENFORCED, isEnforced } from '../../../schemas/kinds/core/enforcement.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { fetchAccessReport } from './report.js';
import { stdout } from '../../../server/process/terminal.js';

const propagationTimeoutMs = 5_000;
const pollIntervalMs = 200;

/** Idempotent. Throws a one-line Error. */
export async function enforce(options: ConnectOptions): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    for (const line of await enableEnforcement(client)) stdout.line(line);
  } finally {
    client.close();
  }
}

async function enableEnforcement(client: ClusterClient): Promise<string[]> {
  const namespacePath = `/api/v1/namespaces/${ENFORCED.namespace}`;
  if (isEnforced(await client.get<KubeObject>(namespacePath)))
    return ['Access rules are already enforced.', ...(await warnIfStillOpen(client))];
  const { refusals } = await fetchAccessReport(client);
  const body = { metadata: { annotations: { [ENFORCED.annotation]: 'true' } } };
  await client.json('PATCH', namespacePath, { body, contentType: 'application/merge-patch+json' });
  const users = new Set(refusals.map(({ who }) => who)).size;
  return [
    'Access rules are now enforced: RBAC, quotas, limit ranges, Pod Security, admission webhooks and policies.',
    ...(users > 0
      ? [
          `${users} user${users === 1 ? '' : 's'} or service account${users === 1 ? '' : 's'} made requests that will now be denied.`,
        ]
      : []),
    ...(await warnIfStillOpen(client)),
  ];
}

/**
 * Returns a warning if the gateway still allows an unprivileged user to read Secrets, which means that a flag overrides
 * enforcement.
 */
async function warnIfStillOpen(client: ClusterClient): Promise<string[]> {
  const resourceAttributes = { verb: 'get', resource: 'secrets', namespace: ENFORCED.namespace };
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    spec: { user: 'somebody without roles', resourceAttributes },
  };
  for (let waitedMs = 0; waitedMs < propagationTimeoutMs; waitedMs += pollIntervalMs) {
    const path = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
    const { status } = await client.json<{ status: { allowed: boolean } }>('POST', path, { body: review });
    if (!status.allowed) return [];
    await pause(pollIntervalMs);
  }
  return ['Warning: this gateway still allows all requests. Restart it without --authorization-mode=AlwaysAllow.'];
}
