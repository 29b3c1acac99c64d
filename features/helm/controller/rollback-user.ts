/**
 * Chooses as whom a rollback runs. The requester cannot read records of weaker users, so an administrator's rollback of
 * a team's release runs as the weakest of its writers: one who has no permission that the requester lacks, or whom the
 * requester may impersonate.
 */
import { HelmError, type HelmSession } from '../helm-runner.js';
import type { AccessUser } from '../../../schemas/cel/values/authorizer.js';
import { HELM_GROUP, type ReleaseName } from '../../../schemas/helm/helm-chart.js';
import { serviceAccountOf, weakerWriterNote, type Writer } from '../../../schemas/helm/record-writers.js';
import { serviceAccountUser } from './chart-requests.js';
import { callApi, ReleaseHistory } from './release-history.js';

/** The extra attribute that tells the audit log and admission policies who has asked for the rollback. */
const REQUESTER = `${HELM_GROUP}/requester`;

export type AttemptAs = <T>(user: AccessUser, work: (session: HelmSession) => Promise<T>) => Promise<T>;

/** Throws HelmError: the requester's refusal if nobody else fits. */
export async function chooseRollbackUser(
  attemptAs: AttemptAs,
  release: ReleaseName,
  requester: AccessUser,
  writers: readonly Writer[],
): Promise<AccessUser> {
  const refusalOf = async (user: AccessUser): Promise<HelmError | undefined> => {
    try {
      await attemptAs(user, (session) => new ReleaseHistory(session, release).list());
      return undefined;
    } catch (error) {
      if (error instanceof HelmError && ['ReleaseUntrusted', 'Forbidden'].includes(error.reason)) return error;
      throw error;
    }
  };
  const refusal = await refusalOf(requester);
  if (!refusal) return requester;
  for (const writer of refusal.reason === 'ReleaseUntrusted' ? writers : []) {
    const user = refusal.message.includes(weakerWriterNote(writer))
      ? writer
      : await attemptAs(requester, (session) => impersonate(session, writer));
    if (user && !(await refusalOf(user))) return { ...user, extra: { [REQUESTER]: [requester.name] } };
  }
  throw refusal;
}

/** Returns undefined unless the session's user may impersonate the writer. */
async function impersonate(session: HelmSession, writer: Writer): Promise<AccessUser | undefined> {
  const account = serviceAccountOf(writer);
  const targets = account
    ? [{ resource: 'serviceaccounts', ...account }]
    : [{ resource: 'users', name: writer.name }, { resource: 'groups' }];
  const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
  for (const target of targets) {
    const body = { spec: { resourceAttributes: { verb: 'impersonate', ...target } } };
    if (!(await callApi(session, { method: 'POST', path, body }, 'Forbidden')).status?.allowed) return undefined;
  }
  return account ? serviceAccountUser(account.namespace, account.name) : writer;
}
