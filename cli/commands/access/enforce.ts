/** `troupe access enforce`: makes a cluster of release 0.3.0 deny what it has only reported, before its upgrade. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { ForegroundClock, pollUntil } from '../../../runtime/process/clock.js';
import { ENFORCED, hasEnforcedAnnotation } from '../../../schemas/kinds/core/enforcement.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { stdout } from '../../../server/process/terminal.js';
import { fetchAccessReport, KUBE_SYSTEM_PATH } from './report.js';

const PROPAGATION = { deadlineMs: 5_000, intervalMs: 200 };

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
  if (hasEnforcedAnnotation(await client.get<KubeObject>(KUBE_SYSTEM_PATH)))
    return ['Access rules are already enforced.', ...(await warnIfStillOpen(client))];
  const { refusals } = await fetchAccessReport(client);
  const body = { metadata: { annotations: { [ENFORCED.annotation]: 'true' } } };
  await client.json('PATCH', KUBE_SYSTEM_PATH, { body, contentType: 'application/merge-patch+json' });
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
  const path = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
  const isDenied = await pollUntil(new ForegroundClock(), PROPAGATION, async () => {
    const { status } = await client.json<{ status: { allowed: boolean } }>('POST', path, { body: review });
    return !status.allowed;
  });
  if (isDenied) return [];
  return ['Warning: this gateway still allows all requests. Restart it without --authorization-mode=AlwaysAllow.'];
}
