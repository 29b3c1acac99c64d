import test from 'ava';
import { createRequest, followRequest } from '../../../../../features/backups/client/cluster/follow-request.js';
import { type Call, type ClusterClient, ServerError } from '../../../../../client/cluster-client.js';
import type { Backup } from '../../../../../schemas/backups/backup.js';

const run = { kind: 'BackupRun', metadata: { namespace: 'shop', name: 'manual-1' } } as Backup;

function follow(...responses: object[]): Promise<Backup> {
  const get = async <T>() => {
    const status = responses.shift();
    if (status instanceof Error) throw status;
    return { status } as T;
  };
  return followRequest({ get }, run, 'the backup', async () => {});
}

test('a command outlasts a restart of the server, but fails with its request', async (t) => {
  const notServedYet = new ServerError({ code: 404, message: 'the server could not find the requested resource' });
  await t.notThrowsAsync(follow(new Error('refused'), notServedYet, { phase: 'Complete' }));
  await t.throwsAsync(follow({ phase: 'Failed', message: 'full' }), { message: 'the backup failed: full' });
  await t.throwsAsync(follow(new ServerError({ code: 404, message: '"manual-1" not found' })), {
    message: /was deleted/,
  });
});

test('a lost response does not create a second request', async (t) => {
  const bodies = new Set<string>();
  const json = async (_method: string, _path: string, { body }: Call) => {
    if (bodies.has(JSON.stringify(body))) throw new ServerError({ code: 409 });
    bodies.add(JSON.stringify(body));
    throw new ServerError({ code: 504 });
  };
  t.is(await createRequest<Backup>({ json, get: async () => run } as unknown as ClusterClient, 'shop', {}), run);
  t.is(bodies.size, 1);
});

test('the restore of a volume in a deleted namespace names the command that works', async (t) => {
  const json = () => Promise.reject(new ServerError({ code: 404, message: 'namespaces "shop" not found' }));
  await t.throwsAsync(createRequest({ json } as unknown as ClusterClient, 'shop', { action: 'Restore', claims: [] }), {
    message: /restore --namespace shop/,
  });
});
