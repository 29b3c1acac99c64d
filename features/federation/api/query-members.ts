/** Reads pods from each member that has a federated namespace, as the user. */
import { httpsCall } from '../../../runtime/services/https-call.js';
import { type Status, StatusError } from '../../../schemas/errors.js';
import { workNameOf } from '../../../schemas/federation/allocation.js';
import {
  CLUSTER_PROFILE_TYPE,
  FEDERATION_NAMESPACE,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { parseExactly } from '../../../schemas/json/slow-json.js';
import { keyOf } from '../../../schemas/meta/object.js';
import type { ResourceCall } from '../../../gateway/resource-call.js';
import type { HubDependencies } from './federation-routes.js';
import { checkMemberPods, type MemberPods } from './member-pods.js';
import { destinationOf } from './member-proxy.js';

/** Pages and versions belong to one member, so they are not passed on. */
const PASSED_PARAMETERS = ['labelSelector', 'fieldSelector', 'includeObject'];
const CONCURRENCY = 64;
const MEMBER_MS = 10_000;
/** For all members together, so that kubectl's request ends however many are slow. */
const TOTAL_MS = 30_000;
const MEMBER_BYTES_MAX = 16 * 1024 * 1024;
/** For the responses that are being received. */
const RECEIVING_BYTES_MAX = 256 * 1024 * 1024;
const TOTAL_BYTES_MAX = 64 * 1024 * 1024;
const TOO_LARGE = 'the list is too large: use a selector';

export interface MemberAnswer {
  readonly member: string;
  readonly body: MemberPods;
}

/** A Job has another UID in its member, so `kubectl logs job/NAME` finds its pods only by the Job's name. */
async function selectorOf({ path, query }: ResourceCall, { caches }: HubDependencies): Promise<string> {
  const selector = query.get('labelSelector');
  const [, uid] = /^(?:batch\.kubernetes\.io\/)?controller-uid=([-\w]+)$/.exec(selector) ?? [];
  const job = uid && (await caches.of('jobs.batch')).list(path.namespace).find((entry) => entry.uid === uid);
  return job ? `batch.kubernetes.io/job-name=${job.name}` : selector;
}

function targetOf({ path, query }: ResourceCall, name: string | undefined, selector: string): string {
  const parameters = PASSED_PARAMETERS.flatMap((key) => {
    const value = key === 'labelSelector' ? selector : query.get(key);
    return value ? `${key}=${encodeURIComponent(value)}` : [];
  });
  const collection = `/api/v1/namespaces/${encodeURIComponent(path.namespace!)}/pods`;
  return `${collection}${name === undefined ? '' : `/${encodeURIComponent(name)}`}?${parameters.join('&')}`;
}

export async function membersOf(namespace: string, { caches, catalog }: HubDependencies): Promise<string[]> {
  if (!catalog.byType(WORK_TYPE)) return [];
  const [profiles, works] = await Promise.all([caches.of(CLUSTER_PROFILE_TYPE), caches.forList(WORK_TYPE)]);
  const work = workNameOf('namespaces', namespace);
  const names = profiles.list(FEDERATION_NAMESPACE).map(({ name }) => name);
  return names.filter((name) => works.get(keyOf(workNamespaceOf(name), work)));
}

/**
 * Gets the named pod, or lists all. Returns the successful answers, ordered by member, and adds a warning for each other
 * one except 404. If there are none, and a member has rejected the request, throws that rejection.
 */
export async function queryMembers(
  call: ResourceCall,
  name: string | undefined,
  accept: string,
  deps: HubDependencies,
): Promise<MemberAnswer[]> {
  const namespace = call.path.namespace!;
  const [members, target] = [await membersOf(namespace, deps), targetOf(call, name, await selectorOf(call, deps))];
  const concurrency = Math.min(CONCURRENCY, members.length);
  const responseBytesMax = Math.min(MEMBER_BYTES_MAX, Math.floor(RECEIVING_BYTES_MAX / concurrency));
  const endMs = deps.clock.monotonic() + TOTAL_MS;
  const results: (MemberAnswer | Error)[] = [];
  let [next, totalBytes] = [0, 0];
  const query = async (member: string): Promise<MemberAnswer> => {
    const to = destinationOf(member, call.user);
    const timeoutMs = Math.min(MEMBER_MS, Math.floor(endMs - deps.clock.monotonic()));
    if (timeoutMs <= 0) throw new Error('the members before it took too long');
    if (totalBytes > TOTAL_BYTES_MAX) throw new Error(TOO_LARGE);
    const response = await httpsCall(deps.bus, {
      method: 'GET',
      url: `http://member${target}`,
      to,
      tls: {},
      headers: { accept },
      timeoutMs,
      responseBytesMax,
    });
    if ((totalBytes += response.body.length) > TOTAL_BYTES_MAX) throw new Error(TOO_LARGE);
    const body = parseExactly(response.body.toString()) ?? {};
    if (response.status === 200) return { member, body: checkMemberPods(body, { member, namespace, name }) };
    const { reason, message } = body as Partial<Status>;
    throw new StatusError(response.status, String(reason).slice(0, 64), String(message).slice(0, 1_024));
  };
  const work = async () => {
    for (let index = next++; index < members.length; index = next++)
      results[index] = await query(members[index]!).catch((error: Error) => error);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  const answers = results.filter((result): result is MemberAnswer => !(result instanceof Error));
  const failures = results.flatMap((error, index) =>
    error instanceof Error && (error as StatusError).code !== 404 ? [{ error, member: members[index]! }] : [],
  );
  const rejection = failures.find(({ error }) => error instanceof StatusError && [400, 403].includes(error.code));
  if (answers.length === 0 && rejection) {
    const { code, reason, message } = rejection.error as StatusError;
    throw new StatusError(code, reason, `member ${rejection.member}: ${message}`);
  }
  for (const { member, error } of failures)
    call.warnings.push(`the pods of the member ${member} are missing: ${error.message.replace(/^Get "[^"]*": /, '')}`);
  return answers;
}
