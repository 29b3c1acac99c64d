/**
 * `troupe access enforce`: switches a cluster created by an older version from reporting access violations to denying
 * them.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { ENFORCED, isEnforced } from '../../../schemas/kinds/core/enforcement.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { reported } from './report.js';

const heardWithinMs = 5_000;
const askedEachMs = 200;

/** Idempotent. Throws a one-line Error. */
export async function enforce(options: ConnectOptions): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    for (const line of await enforced(client)) process.stdout.write(`${line}\n`);
  } finally {
    client.close();
  }
}

async function enforced(client: ClusterClient): Promise<string[]> {
  const place = `/api/v1/namespaces/${ENFORCED.namespace}`;
  if (isEnforced(await client.get<KubeObject>(place)))
    return ['Access rules are already enforced.', ...(await openDoors(client))];
  const { refusals } = await reported(client);
  const body = { metadata: { annotations: { [ENFORCED.annotation]: 'true' } } };
  await client.json('PATCH', place, { body, contentType: 'application/merge-patch+json' });
  const users = new Set(refusals.map(({ who }) => who)).size;
  return [
    'Access rules are now enforced: RBAC, quotas, limit ranges, Pod Security, admission webhooks and policies.',
    ...(users > 0
      ? [
          `${users} user${users === 1 ? '' : 's'} or service account${users === 1 ? '' : 's'} made requests that will now be denied.`,
        ]
      : []),
    ...(await openDoors(client)),
  ];
}

/**
 * Returns a warning if the gateway still allows an unprivileged user to read Secrets, which means that a flag overrides
 * enforcement.
 */
async function openDoors(client: ClusterClient): Promise<string[]> {
  const resourceAttributes = { verb: 'get', resource: 'secrets', namespace: ENFORCED.namespace };
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    spec: { user: 'somebody without roles', resourceAttributes },
  };
  for (let waitedMs = 0; waitedMs < heardWithinMs; waitedMs += askedEachMs) {
    const path = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
    const { status } = await client.json<{ status: { allowed: boolean } }>('POST', path, { body: review });
    if (!status.allowed) return [];
    await pause(askedEachMs);
  }
  return ['Warning: this gateway still allows all requests. Restart it without --authorization-mode=AlwaysAllow.'];
}
