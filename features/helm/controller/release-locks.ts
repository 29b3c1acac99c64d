/**
 * Ensures that only one Helm writes to a release. Each attempt creates the release's Lease anew, and gets a token that
 * is valid only while that Lease exists. A request that was authenticated earlier may still be in flight, so an attempt
 * that did not finish is also closed in the store, which then commits none of its writes.
 */
import { createHash } from 'node:crypto';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { HelmError, type HelmSession } from '../helm-runner.js';
import type { NamespaceGuards } from '../../../runtime/reconcile/namespace-guards.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { attemptGuardUid, HELM_ATTEMPT } from '../../../schemas/helm/helm-attempt.js';
import type { ReleaseName } from '../../../schemas/helm/helm-chart.js';
import { keyOf } from '../../../schemas/meta/object.js';
import { inBatches } from '../../../actors/controllers/in-batches.js';
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import type { Delegation } from '../../../gateway/access/delegation.js';

export interface LockDependencies {
  readonly kinds: Pick<KindCatalog, 'stored'>;
  readonly guards: NamespaceGuards;
  readonly openSession: (delegation: Delegation) => Promise<HelmSession>;
}

const LEASES = 'leases.coordination.k8s.io';
const NAMESPACE = 'kube-system';
/** After these, Helm has not seen the response to each of its requests. */
const UNFINISHED = ['Interrupted', 'LimitExceeded'];

const idOf = ({ namespace, name }: ReleaseName): string => keyOf(namespace, name);

export class ReleaseLocks {
  constructor(private readonly deps: LockDependencies) {}

  /** Fences any earlier attempt, in whichever process it runs, then runs `work`. Throws HelmError or StatusError. */
  async attempt<T>(
    client: ResourceClient,
    release: ReleaseName,
    { user, boundTo }: Delegation,
    work: (session: HelmSession) => Promise<T>,
  ): Promise<T> {
    const name = `helm-${createHash('sha256').update(idOf(release)).digest('hex').slice(0, 32)}`;
    const key = keyOf(NAMESPACE, name);
    const unlock = (uid: string) => unlessGone(client.delete(LEASES, key, { preconditions: { uid } }));
    const earlier = (await client.read(LEASES, key))?.object.metadata.uid;
    if (earlier) {
      await this.#fence(earlier);
      await unlock(earlier);
    }
    const metadata = { namespace: NAMESPACE, name };
    const lease = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata,
      spec: { holderIdentity: idOf(release) },
    };
    const { uid } = (await client.create(LEASES, lease)).stored.object.metadata;
    let session: HelmSession | undefined;
    let mayStillWrite = false;
    try {
      session = await this.deps.openSession({
        user: { ...user, extra: { ...user.extra, [HELM_ATTEMPT]: [uid] } },
        boundTo: [{ type: LEASES, key, uid }, ...boundTo],
      });
      return await work(session);
    } catch (error) {
      mayStillWrite = session !== undefined && error instanceof HelmError && UNFINISHED.includes(error.reason);
      throw error;
    } finally {
      await session?.close();
      if (mayStillWrite) await this.#fence(uid);
      await unlock(uid);
    }
  }

  async #fence(attempt: string): Promise<void> {
    const { kinds, guards } = this.deps;
    const [types, uid] = [kinds.stored.map(({ type }) => type), attemptGuardUid(attempt)];
    await inBatches(types, (type) => guards.close(type, uid));
  }
}
