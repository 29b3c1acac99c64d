/** A gateway core in front of a complete in-memory control plane, for testing how clients see stored objects. */
import { ResourceActor } from '../../../actors/resources/resource-actor.js';
import { versionInfo } from '../../../gateway/discovery/version.js';
import { GatewayCore, type GatewayOptions } from '../../../gateway/gateway-server.js';
import type { ControlPlane } from '../../../server/control-plane/control-plane.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { ManualClock } from './manual-clock.js';
import { ADMIN } from './gateway-fakes.js';
import { queries } from '../../../server/api/served-extensions.js';

export interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[]>>;
  // biome-ignore lint/suspicious/noExplicitAny: whatever was answered, which a test looks into
  readonly body: any;
}

export type SendRequest = (
  method: string,
  target: string,
  body?: unknown,
  headers?: Record<string, string>,
) => Promise<Answer>;

export function gatewayOptions(controlPlane: ControlPlane): GatewayOptions {
  const [clock, random] = [new ManualClock(), new SystemRandom()];
  return {
    rules: new ResourceActor(clock, random),
    catalog: controlPlane.kinds,
    version: versionInfo('0.0.0', 'linux/amd64', 'v24'),
    caches: controlPlane.caches,
    client: controlPlane.clientFor('gateway'),
    clock,
    random,
    turn: new SystemTurn(),
    logger: silentLogger,
    queries,
  };
}

export function aGateway(controlPlane: ControlPlane, options: Partial<GatewayOptions> = {}): SendRequest {
  return requesterOf(new GatewayCore({ ...gatewayOptions(controlPlane), ...options }));
}

/** Sends requests as the administrator. */
export function requesterOf(core: GatewayCore): SendRequest {
  return async (method, target, body, headers = {}) => {
    const bytes = body === undefined ? undefined : Buffer.from(typeof body === 'string' ? body : JSON.stringify(body));
    const all = { 'content-type': 'application/json', ...headers };
    const response = await core.server.handle({ method, target, headers: all, body: bytes, identity: ADMIN });
    if (response.run) throw new Error('a stream');
    const text = Buffer.concat([response.body].flat() as Uint8Array[]).toString();
    return { status: response.status, headers: response.headers, body: text === '' ? undefined : parsed(text) };
  };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
