/** Finds the domains of a stack that another Ingress serves. */
import { ignoring } from '../../client/server-error.js';
import { hostClaimOf, takesHostOf } from '../../schemas/domains/host-claims.js';
import { isFederated } from '../../schemas/federation/federated-namespace.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ProblemList } from '../../schemas/problems/problem.js';
import type { Conversion, Manifest } from '../convert/conversion.js';
import type { StackApi } from './stack-api.js';
import { StackError } from './stack-error.js';
import type { Survey } from './survey.js';

export const isIngress = ({ kind }: Manifest | KubeObject): boolean => kind === 'Ingress';

const listEverywhere = async (api: StackApi): Promise<readonly KubeObject[] | undefined> =>
  (await api.in(undefined).list('Ingress').catch(ignoring(403)))?.items;

function findTaken(wanted: readonly Manifest[], live: readonly KubeObject[]): string[] {
  const claims = live.map(hostClaimOf);
  return wanted.flatMap((ingress) => {
    const planned = hostClaimOf(ingress as KubeObject);
    const own = claims.find(({ key }) => key === planned.key) ?? planned;
    const holder = claims.find((other) => takesHostOf(other, own));
    return holder
      ? `${own.hosts[0]} is already served by Ingress ${holder.key}: remove it there, or from the file`
      : [];
  });
}

/** Call before the first write. Throws StackError for a conflict with any Ingress that the user may list. */
export async function refuseTakenDomains(api: StackApi, { shared }: Conversion, survey: Survey): Promise<void> {
  const wanted = shared.filter(isIngress);
  if (wanted.length === 0 || isFederated(survey.namespace?.metadata)) return;
  const taken = findTaken(wanted, (await listEverywhere(api)) ?? survey.objects.filter(isIngress));
  if (taken.length > 0) throw new StackError('a domain is taken; nothing was changed', taken);
}

/** Call after the deployment. It also finds conflicts with namespaces that the user cannot read. Throws StackError. */
export async function assertDomainsHeld(api: StackApi, wanted: readonly Manifest[]): Promise<void> {
  const live = await listEverywhere(api);
  const taken = live ? findTaken(wanted, live) : await readTakenFromProblems(api, wanted);
  if (taken.length > 0) throw new StackError('the stack is deployed, but a domain is taken', taken);
}

async function readTakenFromProblems(api: StackApi, wanted: readonly Manifest[]): Promise<string[]> {
  const query = { namespace: api.namespace, logLines: '0' };
  const list = await api.request<ProblemList>('GET', '/troupe/v1/problems', { query }).catch(ignoring(403, 404));
  return (list?.problems ?? [])
    .filter(({ reason, owner }) => reason === 'DomainTaken' && wanted.some((one) => one.metadata.name === owner.name))
    .map(({ cause, advice }) => `${cause} ${advice}`);
}
