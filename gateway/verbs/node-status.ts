/**
 * GET nodes/network and nodes/edge, Troupe extensions that report a node's Service rules and ingress routes. Unlike
 * nodes/proxy, they reach only one path of the agent. The responses are plain JSON without a kind.
 */
import { PROBED_POOLS_MAX } from '../../networking/proxy/ingress-proxy-status.js';
import { BadRequestError, StatusError, TimeoutError } from '../../schemas/errors.js';
import type { ApiResponse, ResponseSink } from '../api-request.js';
import { NotImplementedError } from '../http-errors.js';
import type { ProxyTarget } from '../proxy-port.js';
import type { ResourceCall } from '../resource-call.js';
import { bytesResponse } from '../respond.js';
import { readEntry } from './get.js';

/** Leaves time for the probes of endpoints over a slow link. */
const TIMEOUT_MS = 30_000;
/** Several times the size of 5,000 frontends or 10,000 routes. */
const BODY_BYTES_MAX = 64 * 1024 ** 2;
const NAME_LENGTH_MAX = 253;

export function readNodeNetwork(call: ResourceCall): Promise<ApiResponse> {
  const filters = ['namespace', 'service'].map((name): [string, string] => [name, call.query.get(name) ?? '']);
  const long = filters.find(([, value]) => value.length > NAME_LENGTH_MAX);
  if (long) throw new BadRequestError(`${long[0]} must have at most ${NAME_LENGTH_MAX} characters`);
  if (call.query.get('test') === 'true') filters.push(['test', 'true']);
  return readStatus(call, `/network?${new URLSearchParams(filters).toString()}`, 'does not route Service addresses');
}

export function readNodeEdge(call: ResourceCall): Promise<ApiResponse> {
  const probe = call.query.get('probe') ?? '';
  const pools = probe.split(',');
  if (pools.length > PROBED_POOLS_MAX || pools.some((id) => id.length > NAME_LENGTH_MAX))
    throw new BadRequestError(
      `probe must name at most ${PROBED_POOLS_MAX} pools of up to ${NAME_LENGTH_MAX} characters`,
    );
  const query = probe ? `?${new URLSearchParams({ probe }).toString()}` : '';
  return readStatus(call, `/edge${query}`, 'does not run the ingress proxy');
}

const unavailable = (message: string): StatusError => new StatusError(503, 'ServiceUnavailable', message);

/** Nodes are not trusted: none of the client's headers reach the node, and none of the node's reach the client. */
async function readStatus(call: ResourceCall, path: string, absence: string): Promise<ApiResponse> {
  const { proxy, clock } = call.deps;
  if (!proxy) throw new NotImplementedError('node status is not supported by this server');
  const { name: node } = await readEntry(call);
  const done = Promise.withResolvers<void>();
  const onDisconnect = (close: () => void) => void done.promise.then(close);
  const request = { ...call.request, headers: {}, body: undefined, live: { body: undefined, onDisconnect } };
  const target: ProxyTarget = { node, open: { kind: 'nodeHttp' }, isTls: false, host: node };
  const read = async () => {
    const response = await proxy.pass({ request, target, prefix: '', path });
    if (response.status === 404) throw new StatusError(404, 'NotFound', `node ${node} ${absence}`);
    if (response.status !== 200) throw unavailable(`node ${node} responded with status ${response.status}`);
    return bytesResponse(200, await collectBody(response, node, onDisconnect));
  };
  const late = Promise.withResolvers<never>();
  const timer = clock.after(TIMEOUT_MS, () => late.reject(new TimeoutError(`node ${node} did not respond`)));
  try {
    return await Promise.race([read(), late.promise]);
  } finally {
    timer.cancel();
    done.resolve();
  }
}

function collectBody(response: ApiResponse, node: string, onClose: ResponseSink['onClose']): Promise<Uint8Array[]> {
  if (!response.run) return Promise.resolve([response.body].flat());
  return new Promise((resolve, reject) => {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    response.run({
      queuedBytes: 0,
      write(chunk) {
        bytes += chunk.length;
        if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
        else reject(unavailable(`the response of node ${node} is too large`));
        return bytes <= BODY_BYTES_MAX;
      },
      end: () => resolve(chunks),
      abort: () => reject(unavailable(`the response of node ${node} was interrupted`)),
      onDrain: () => {},
      onClose,
    });
  });
}
