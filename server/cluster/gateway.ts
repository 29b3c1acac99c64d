/**
 * `troupe gateway`: a process that serves the Kubernetes API. Gateways are stateless: any number can start, before or
 * after the hosts.
 */
import type { GatewayServer } from '../../gateway/gateway-server.js';
import { RefusalBook } from '../../runtime/writes/refusal-book.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import { DefinitionFollower } from '../../runtime/kinds/definition-follower.js';
import type { RedisStore } from '../../runtime/snapshots/redis-store.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { USER_REGISTRY } from '../../schemas/kinds/access/user-registry.js';
import type { AccessFlags } from '../auth/access-options.js';
import { openGates } from '../api/api-gates.js';
import { type ApiFacts, serveApi } from '../api/api-server.js';
import { type AuthorizationMode, authorizationOf, openNotice } from '../auth/authorization.js';
import { ChaosDoor } from '../process/chaos-door.js';
import { checkChaos } from './chaos-permission.js';
import { ensureDefaults } from '../control-plane/ensure-defaults.js';
import { ensureObjects } from '../control-plane/ensure-objects.js';
import { serveFarPods } from '../api/far-pods-api.js';
import type { Life } from '../process/process-ports.js';
import { askedServiceRanges, assertNoOtherRange6, keptServiceRange } from '../control-plane/service-ranges.js';
import { keepCertificates } from '../auth/served-certificates.js';
import { Wiring } from '../wiring/wiring.js';
import type { WiringPorts } from '../wiring/wiring-ports.js';
import { gatewayAuthority, tokensOf } from './authority.js';
import { openBus, openStore, untilThere } from './connections.js';
import { whenAuthorityChanges } from './follow-authority.js';
import { gatewayChecks } from '../api/health-checks.js';
import { livesUntilSignal, sinceStart } from './process-life.js';
import { type ClusterOptions, processName } from './settings.js';
import { readerSharing, stopFollowing } from './sharing.js';

export interface GatewayOptions extends ClusterOptions, AccessFlags {
  readonly data: string;
  readonly api?: { readonly host: string; readonly port: number };
  readonly serviceCidr?: string;
  readonly authorizationMode?: AuthorizationMode;
  /** Comma-separated. */
  readonly apiserverCertExtraSans?: string;
}

const defaultApi = { host: '127.0.0.1', port: 6443 };

export function gateway(options: GatewayOptions): Promise<void> {
  return livesUntilSignal('gateway', options.data, async (life) => {
    const served = await startGateway(options, life);
    life.progress.say(`Gateway ${processName(options)} of cluster ${options.cluster} is ready after ${sinceStart()}.`);
    life.progress.say(`  API         ${served.url}\n  kubeconfig  ${served.kubeconfigPath}`);
    if (served.notice !== undefined) life.progress.say(`\n${served.notice}`);
  });
}

/** Resolves once the API is served, which requires a running host. */
export async function startGateway(
  options: GatewayOptions,
  life: Life & Pick<WiringPorts, 'plugIns'>,
): Promise<ServedApi> {
  const { range: asked, range6: serviceRange6 } = askedServiceRanges(options.serviceCidr) ?? {};
  const gates = await openGates(options, life);
  const name = processName(options);
  const identity = { role: 'gateway', name } as const;
  const nats = await openBus(options, identity, life);
  life.ends.push(() => nats.close());
  const chaos = options.allowChaos ? new ChaosDoor(nats, identity, life) : undefined;
  const bus = chaos?.bus ?? nats;
  const store = await openStore(options, { incarnation: name, readOnly: true }, life);
  life.ends.push(() => store.close());
  const { host, port } = options.api ?? defaultApi;
  const moreNames = options.apiserverCertExtraSans?.split(',').flatMap((name) => name.trim() || []);
  const certificates = await gatewayAuthority(store, host, life, moreNames, options.certificateYears);
  const serviceRange = await untilThere(life, () => keptServiceRange(store, asked));
  await untilThere(life, () => checkChaos(store, options));
  chaos?.openGateway();
  const authorization = await authorizationOf(gates.authorizers ? 'RBAC' : options.authorizationMode);
  const plugIns = [...(authorization?.plugIns ?? []), ...(life.plugIns ?? [])];
  const { plugInChoice, auditedClient } = gates;
  const ports = { ...life, bus, store, incarnation: name, plugIns, plugInChoice, auditedClient };
  const sharing = readerSharing(ports);
  const wiring = new Wiring(ports, sharing);
  life.ends.push(() => stopFollowing(wiring, sharing));
  const tokens = await tokensOf(store, wiring, life, gates.tokenRules);
  const { cluster } = options;
  const access = { tokens, certificates, authorization, gates };
  return startApi(wiring, { ...access, store, host, ports: [port], cluster, serviceRange, serviceRange6 }, life);
}

export interface ClusterApi extends Omit<ApiFacts, 'ensure' | 'healthChecks'> {
  readonly store: RedisStore;
  readonly cluster: string;
}

export interface ServedApi {
  readonly server: GatewayServer;
  readonly url: string;
  readonly port: number;
  readonly kubeconfigPath: string;
  readonly notice: string | undefined;
}

/** Resolves once a host has stored the objects that every cluster starts with. */
export async function startApi(
  wiring: Wiring,
  { store, cluster, ...facts }: ClusterApi,
  life: Life,
): Promise<ServedApi> {
  await wiring.get(DefinitionFollower).start();
  await untilThere(life, () => wiring.get(RemoteApis).start());
  await untilThere(life, async () => facts.authorization?.follow(wiring.get(LiveViews), wiring.get(RefusalBook)));
  const [caches, client] = [wiring.get(TypeCaches), wiring.clientFor('gateway')];
  await untilThere(life, () => caches.of(USER_REGISTRY.type));
  await untilThere(life, () => assertNoOtherRange6(caches, facts.serviceRange6));
  const ensure = (objects: readonly Draft[]) =>
    untilThere(life, () => ensureObjects(caches, client, objects).catch(laterIfBusy));
  const healthChecks = gatewayChecks({ bus: wiring.ports.bus, store, caches });
  const served = await serveApi(wiring, { ...facts, healthChecks, ensure }, life.ends);
  ensureDefaults(life, ensure, facts.authorization, facts.serviceRange);
  const { server, url, port } = served;
  // If every authenticated user may do anything, pods get no route to the API unless the administrator opens one.
  if (facts.authorization?.isClosed) {
    const calls = serveFarPods(wiring.ports.bus, facts.host, port);
    life.ends.push(() => calls.end());
  }
  return {
    server,
    url,
    port,
    kubeconfigPath: keepCertificates({ ...served, cluster }, life, whenAuthorityChanges(store, life)),
    notice: openNotice(facts.authorization),
  };
}

/** Marks 429 and 5xx errors as transient: hosts are starting, or shards are moving. */
function laterIfBusy(error: Error & { code?: number }): never {
  throw Object.assign(error, { mayComeLater: (error.code ?? 0) >= 429 });
}
