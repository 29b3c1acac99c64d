/** Asks the server about the subjects whose roles the user may not read, as a namespace's administrator may. */
import { request } from '../../api/request.js';
import { useLive } from '../../data/live.js';
import { poll } from '../../data/use-json.js';
import type { Question } from './question.js';
import { VERBS } from './rules.js';
import type { Grant } from './use-grants.js';

/** Each takes a request for every verb. The others stay unknown. */
const SUBJECTS_MAX = 200;

/** The same for all grants of one subject in one namespace. */
const reviewId = ({ subject: { kind, namespace, name }, binding }: Grant): string =>
  JSON.stringify([binding.namespace, kind, namespace, name]);

function identityOf({ subject: { kind, namespace, name } }: Grant): object {
  if (kind === 'Group') return { groups: [name] };
  return { user: kind === 'ServiceAccount' ? `system:serviceaccount:${namespace}:${name}` : name };
}

async function isAllowed(grant: Grant, question: Question, signal: AbortSignal): Promise<boolean> {
  const { namespace } = grant.binding;
  const path = `/apis/authorization.k8s.io/v1/namespaces/${namespace}/localsubjectaccessreviews`;
  const [resource, subresource] = question.resource.split('/');
  for (const verb of question.verb ? [question.verb] : VERBS) {
    const resourceAttributes = { namespace, verb, group: question.group, resource, subresource, name: question.name };
    const spec = { ...identityOf(grant), resourceAttributes };
    const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'LocalSubjectAccessReview', spec };
    const options = { method: 'POST', changesNothing: true, body, signal } as const;
    if ((await request<{ status: { allowed: boolean } }>(path, options)).status.allowed) return true;
  }
  return false;
}

/** Returns whether a grant's subject may do it in the grant's namespace, or undefined while that is unknown. */
export function useReviewedGrants(grants: readonly Grant[], question: Question): (grant: Grant) => boolean | undefined {
  const unread = grants.filter(({ rules, binding }) => !rules && binding.namespace).slice(0, SUBJECTS_MAX);
  const { verb, group, resource, name, kind } = question;
  const key = `access reviews ${JSON.stringify([verb, group, resource, name, unread])}`;
  const { data } = useLive<ReadonlyMap<string, boolean>>(kind && unread.length > 0 ? key : undefined, (publisher) =>
    poll(publisher, async () => {
      const allowed = new Map<string, boolean>();
      for (const grant of unread) {
        const answer = await isAllowed(grant, question, publisher.signal).catch(() => undefined);
        if (answer !== undefined) allowed.set(reviewId(grant), answer);
      }
      return allowed;
    }),
  );
  return (grant) => data?.get(reviewId(grant));
}
