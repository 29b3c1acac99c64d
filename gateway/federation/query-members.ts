/** Sends one GET to each member that has a federated namespace, as the user. */
import { httpsCall } from '../../runtime/services/https-call.js';
import { type Status, StatusError } from '../../schemas/errors.js';
import { workNameOf } from '../../schemas/federation/allocation.js';
import {
  CLUSTER_PROFILE_TYPE,
  FEDERATION_NAMESPACE,
  workNamespaceOf,
} from '../../schemas/federation/cluster-profile.js';
import { WORK_TYPE } from '../../schemas/federation/work.js';
import { parseExactly } from '../../schemas/json/slow-json.js';
import { keyOf } from '../../schemas/meta/object.js';
import type { ResourceCall } from '../resource-call.js';
import type { HubDependencies } from './federation-routes.js';
import { destinationOf } from './member-proxy.js';

const CONCURRENCY = 64;
const TIMEOUT_MS = 10_000;
const MEMBER_BYTES_MAX = 16 * 1024 * 1024;
const TOTAL_BYTES_MAX = 64 * 1024 * 1024;

export interface MemberAnswer {
  readonly member: string;
  /** Untrusted. */
  readonly body: Readonly<Record<string, unknown>>;
}

async function membersOf(namespace: string, { caches, catalog }: HubDependencies): Promise<string[]> {
  if (!catalog.byType(WORK_TYPE)) return [];
  const [profiles, works] = await Promise.all([caches.of(CLUSTER_PROFILE_TYPE), caches.forList(WORK_TYPE)]);
  const work = workNameOf('namespaces', namespace);
  const names = profiles.list(FEDERATION_NAMESPACE).map(({ name }) => name);
  return names.filter((name) => works.get(keyOf(workNamespaceOf(name), work)));
}

/**
 * Returns the successful answers, ordered by member, and adds a warning for each other one except 404. If there are
 * none, and a member has rejected the request, throws that rejection.
 */
export async function queryMembers(
  call: ResourceCall,
  target: string,
  accept: string,
  deps: HubDependencies,
): Promise<MemberAnswer[]> {
  const members = await membersOf(call.path.namespace!, deps);
  const results: (MemberAnswer | Error)[] = [];
  let [next, totalBytes] = [0, 0];
  const query = async (member: string): Promise<MemberAnswer> => {
    const to = destinationOf(member, call.user);
    const limits = { timeoutMs: TIMEOUT_MS, responseBytesMax: MEMBER_BYTES_MAX };
    const response = await httpsCall(deps.bus, {
      method: 'GET',
      url: `http://member${target}`,
      to,
      tls: {},
      headers: { accept },
      ...limits,
    });
    if ((totalBytes += response.body.length) > TOTAL_BYTES_MAX)
      throw new Error('the list is too large: use a selector');
    const body = (parseExactly(response.body.toString()) ?? {}) as MemberAnswer['body'];
    if (response.status === 200) return { member, body };
    const { reason, message } = body as Partial<Status>;
    throw new StatusError(response.status, String(reason), String(message).slice(0, 1_024));
  };
  const work = async () => {
    for (let index = next++; index < members.length; index = next++)
      results[index] = await query(members[index]!).catch((error: Error) => error);
  };
  await Promise.all(Array.from({ length: Math.min(CONCURRENCY, members.length) }, work));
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
