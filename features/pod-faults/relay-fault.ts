/** POST and DELETE /troupe/v1/pod-faults: checks the request, and passes it to the pod's node. */
import type { ApiResponse } from '../../gateway/api-request.js';
import { authorizeWhole } from '../../gateway/node-queries/pod-scope.js';
import { type QueryCall, querierOf } from '../../gateway/node-queries/query-call.js';
import type { Query } from '../../gateway/query.js';
import { jsonResponse } from '../../gateway/respond.js';
import { boundNodeOf } from '../../gateway/streams/pod-target.js';
import {
  type PodFault,
  podFaultActions,
  podFaultLimits,
  type PodFaultQuery,
  type PodFaultResult,
} from '../../schemas/chaos/pod-faults-api.js';
import { BadRequestError, NotFoundError, ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import { chaosLimits } from '../../schemas/messages/chaos.js';

const TIMEOUT_MS = 25_000;
const MESSAGE_LENGTH_MAX = 300;
/** kubectl adds the last two to any request. */
const PARAMETERS = ['namespace', 'pod', 'uid', 'id', 'timeout', 'pretty'];

export async function relayFault(call: QueryCall): Promise<ApiResponse> {
  const { query, request, attributes } = call;
  const [{ namespace }, name, id] = [attributes, query.get('pod'), query.get('id')];
  await authorizeWhole(call, { name: name || undefined });
  if (!namespace || !name) throw new BadRequestError('the parameters namespace and pod are required');
  if (!/^[a-z0-9-]{1,40}$/.test(id))
    throw new BadRequestError('id must be 1 to 40 lowercase letters, digits or dashes');
  const fault = request.method === 'POST' ? parseFault(query) : undefined;
  // Ignoring a parameter such as `dryRun` would inject a real fault.
  const supported = [...PARAMETERS, ...(fault ? Object.keys(fault) : ['node'])];
  const unknown = query.names().find((one) => !supported.includes(one));
  if (unknown !== undefined)
    throw new BadRequestError(`the parameter ${JSON.stringify(unknown.slice(0, 100))} is not supported here`);
  if (request.body?.length) throw new BadRequestError('this request takes parameters, and no body');
  const pod = `${namespace}/${name}`;
  const target = await findTarget(call, pod);
  if (!target) throw new NotFoundError({ group: '', resource: 'pods', name });
  return jsonResponse(fault ? 201 : 200, await queryNode(call, target.node, { pod, uid: target.uid, id, fault }));
}

/** If the pod is gone, only the node that the client names knows whether the fault lasted until then. */
async function findTarget({ deps, query }: QueryCall, key: string): Promise<{ node: string; uid: string } | undefined> {
  const pods = await deps.caches.of('pods');
  await pods.fresh();
  const [pod, uid, node] = [pods.get(key), query.get('uid'), query.get('node')];
  if (pod && pod.uid === (uid || pod.uid)) return { node: boundNodeOf(pod), uid: pod.uid };
  return uid && node && (await deps.caches.of('nodes')).get(node) ? { node, uid } : undefined;
}

function parseFault(query: Query): PodFault {
  const number = (name: string, min: number, max: number): number => {
    const value = Number(query.get(name));
    if (value >= min && value <= max) return value;
    throw new BadRequestError(`${name} must be a number from ${min} to ${max}`);
  };
  const action = podFaultActions.find((known) => known === query.get('action'));
  if (!action) throw new BadRequestError(`action must be one of ${podFaultActions.join(', ')}`);
  const forMs = Math.round(number('forMs', podFaultLimits.forMsMin, chaosLimits.forMsMax));
  if (action === 'drop-packets') return { action, forMs, rate: number('rate', podFaultLimits.rateMin, 1) };
  if (action !== 'latency') return { action, forMs };
  return {
    action,
    forMs,
    delayMs: Math.round(number('delayMs', podFaultLimits.delayMsMin, podFaultLimits.delayMsMax)),
  };
}

async function queryNode(call: QueryCall, node: string, message: PodFaultQuery): Promise<PodFaultResult> {
  let result: PodFaultResult | undefined;
  const receive = (_: string, [item]: readonly PodFaultResult[]): void => {
    result = { interruption: item!.interruption?.substring(0, MESSAGE_LENGTH_MAX) };
  };
  // An agent that does not know latency would take it for the loss of all packets. It refuses an unknown query.
  const name = message.fault?.action === 'latency' ? 'podLatency' : 'podFault';
  const query = { name, request: () => message, receive };
  const [failure] = await querierOf(call).queryAll([node], query, TIMEOUT_MS);
  if (result) return result;
  const text = `node ${node}: ${failure?.message.replace('Internal error occurred: ', '') ?? 'it sent no result'}`;
  const isRefused = failure?.reason === 'Error' || failure?.reason === 'Unsupported';
  throw isRefused ? new StatusError(409, 'Conflict', text) : new ServiceUnavailableError(text);
}
