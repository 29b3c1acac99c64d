/** The API of a whole in-memory control plane, without sockets, for tests of several components together. */
import { NodeDirectories } from '../../../runtime/reconcile/node-directories.js';
import { controllers } from '../../../actors/controllers/registry.js';
import { ResourceActor } from '../../../actors/resources/resource-actor.js';
import { StoreNamespaceGuards } from '../../../server/wiring/store-namespace-guards.js';
import { AllowAuthenticated } from '../../../gateway/access/authorizer.js';
import { authenticated } from '../../../gateway/access/user.js';
import { GatewayCore, type GatewayOptions } from '../../../gateway/gateway-server.js';
import { OfferedTypes } from '../../../gateway/offered/offered-types.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { ProcessAuthorizer } from '../../../admission/permissions/process-authorizer.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { FakeSink } from './gateway-fakes.js';
import { type SendRequest, requesterOf, gatewayOptions } from './on-stage.js';
import { frontProxy, inertCa } from '../../../simulator/cluster/stand-ins.js';
import { noApis, noServers } from './remote-servers.js';
import { type Stage, startStage } from './stage.js';
import { bundles } from '../../../server/api/served-extensions.js';

const ADMIN = authenticated({ name: 'admin', groups: ['system:masters'] });

/** Request headers for the table that `kubectl get` prints. */
export const AS_TABLE = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };

export class ApiStage {
  private constructor(
    readonly stage: Stage,
    readonly core: GatewayCore,
  ) {}

  /** Stops with the test. `controllers` names the controllers to run. */
  static async start(
    t: { teardown(end: () => void): void },
    options: {
      controllers?: readonly string[];
      plugins?: readonly AdmissionPlugin[];
      /** Serves the types whose definitions are created on first use. */
      isOffering?: true;
    } & Pick<GatewayOptions, 'post' | 'podBinder' | 'podStreams' | 'authorizer'> = {},
  ): Promise<ApiStage> {
    const { controllers: names = [], plugins, isOffering, ...parts } = options;
    const stage = await startStage({ plugins });
    const { clock, controlPlane, store } = stage;
    t.teardown(() => controlPlane.stop());
    const { kinds } = controlPlane;
    stage.container.resolve(ProcessAuthorizer).follow(options.authorizer ?? new AllowAuthenticated());
    const offering = { catalog: kinds, caches: controlPlane.caches, client: controlPlane.clientFor('gateway'), clock };
    const core = new GatewayCore({
      ...gatewayOptions(controlPlane),
      ...(isOffering && { offered: new OfferedTypes(offering, bundles) }),
      rules: new ResourceActor(clock, new SystemRandom()),
      clock,
      ...parts,
    });
    const heartbeats = { connectedSinceMs: 0, lastSeen: () => 0, confirmSilent: async () => new Set<string>() };
    const all = controllers({
      kinds,
      heartbeats,
      directories: new NodeDirectories(stage.bus),
      usage: { of: async () => undefined },
      records: store,
      namespaceGuards: new StoreNamespaceGuards(store),
      tokens: { issue: async () => ({ token: 'signed' }) },
      apis: noApis,
      servers: noServers,
      frontProxy,
      ca: inertCa,
      caCertificatePem: 'PEM',
    });
    const unknown = names.filter((name) => !all.some((controller) => controller.name === name));
    if (unknown.length > 0) throw new Error(`no such controllers: ${unknown.join(', ')}`);
    const running = all.filter(({ name }) => names.includes(name));
    await controlPlane.run([], running);
    return new ApiStage(stage, core);
  }

  get request(): SendRequest {
    return requesterOf(this.core);
  }

  /** Returns the response body. Rejects with the status message if the request fails. */
  async ok(method: string, target: string, body?: unknown, headers?: Readonly<Record<string, string>>) {
    const answer = await this.request(method, target, body, headers);
    if (answer.status >= 300) throw new Error(`${answer.status} ${answer.body.message}`);
    return answer.body;
  }

  /** Starts a watch. */
  async watch(target: string): Promise<FakeSink> {
    const headers = { 'content-type': 'application/json' };
    const answer = await this.core.server.handle({ method: 'GET', target, headers, body: undefined, identity: ADMIN });
    const sink = new FakeSink();
    if (!answer.run) throw new Error(`no watch: ${answer.status}`);
    answer.run(sink);
    return sink;
  }

  /** Advances the clock until the condition is true. */
  async until(holds: () => boolean | Promise<boolean>): Promise<void> {
    for (let i = 0; !(await holds()); i++) {
      if (i > 5_000) throw new Error(`never: ${holds.toString()}`);
      await new Promise(setImmediate);
      await this.stage.clock.advance(5);
    }
  }
}
