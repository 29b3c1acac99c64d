/**
 * Up to release 0.3.0, a cluster enforced RBAC and admission rules only while kube-system had an annotation, which
 * those of the first release lack. Such a cluster now denies requests that it used to allow, so this step tells its
 * administrator. It grants nothing.
 */
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { AlreadyExistsError } from '../../schemas/errors.js';
import { PROPOSED_BINDINGS } from '../../schemas/kinds/access/proposed-bindings.js';
import { ENFORCED, hasEnforcedAnnotation } from '../../schemas/kinds/core/enforcement.js';
import { mergeAccessReports, REPORT_LABEL, type ReportedDenial } from '../readers/schemas/access-report.js';
import type { Records, Step } from './run-steps.js';

export interface ObjectContext {
  readonly store: Records;
  readonly caches: Pick<ResourceCaches, 'readFromStore' | 'borrow'>;
  /** Its writes skip admission. */
  readonly client: ResourceClient;
}

/** The annotation is added only once this step is recorded, so a repeated run still finds it missing. */
export const proposeRoleBindings: Step<ObjectContext> = {
  name: 'access-rules-enforced',
  async run(context) {
    const kubeSystem = await context.caches.readFromStore('namespaces', ENFORCED.namespace);
    if (!kubeSystem || hasEnforcedAnnotation(kubeSystem.object)) return;
    const { formatProposal } = await import('./format-proposal.js');
    await storeProposal(context, formatProposal(await readDenials(context)));
  },
};

async function readDenials({ caches }: ObjectContext): Promise<readonly ReportedDenial[]> {
  const borrowed = caches.borrow('configmaps');
  try {
    const cache = await borrowed.cache;
    await cache.fresh();
    const reports = cache.list(ENFORCED.namespace).filter(({ labels }) => labels?.[REPORT_LABEL] === 'true');
    return mergeAccessReports(reports.map(({ object }) => object)).refusals;
  } finally {
    borrowed.release();
  }
}

async function storeProposal({ client }: ObjectContext, proposal: string): Promise<void> {
  const { namespace, name, key } = PROPOSED_BINDINGS;
  const data = { [key]: Buffer.from(proposal).toString('base64') };
  try {
    await client.create('secrets', { apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name }, data });
  } catch (error) {
    if (!(error instanceof AlreadyExistsError)) throw error;
  }
}
