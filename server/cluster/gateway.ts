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
import { loadAccessControls } from '../api/access-controls.js';
import { type ApiFacts, serveApi } from '../api/api-server.js';
import { type AuthorizationMode, createAuthorization, openAccessWarning } from '../auth/authorization.js';
import { ChaosDoor } from '../process/chaos-door.js';
import { checkChaos } from './chaos-permission.js';
import { ensureDefaults } from '../control-plane/ensure-defaults.js';
import { ensureObjects } from '../control-plane/ensure-objects.js';
import { serveApiTunnels } from '../api/api-tunnels.js';
import type { ProcessContext } from '../process/process-ports.js';
import { parseServiceRangeFlag, assertNoOtherRange6, loadServiceRange } from '../control-plane/service-ranges.js';
import { maintainCertificates } from '../auth/served-certificates.js';
import { Wiring } from '../wiring/wiring.js';
import type { WiringPorts } from '../wiring/wiring-ports.js';
import { loadGatewayCertificates, openServiceAccountTokens } from './cluster-certificates.js';
import { openBus, openStore, retryUntilAvailable } from './connections.js';
import { onCaChange } from './ca-watcher.js';
import { gatewayChecks } from '../api/health-checks.js';
import { runUntilSignal, sinceStart } from './process-lifecycle.js';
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

export function runGateway(options: GatewayOptions): Promise<void> {
  return runUntilSignal('gateway', options.data, async (life) => {
    const served = await startGateway(options, life);
    life.progress.say(`Gateway ${processName(options)} of cluster ${options.cluster} is ready after ${sinceStart()}.`);
    life.progress.say(`  API         ${served.url}\n  kubeconfig  ${served.kubeconfigPath}`);
    if (served.notice !== undefined) life.progress.say(`\n${served.notice}`);
  });
}

/** Resolves once the API is served, which requires a running host. */
export async function startGateway(
  options: GatewayOptions,
  life: ProcessContext & Pick<WiringPorts, 'plugIns'>,
): Promise<ServedApi> {
  const { range: requestedRange, range6: serviceRange6 } = parseServiceRangeFlag(options.serviceCidr) ?? {};
  const controls = await loadAccessControls(options, life);
  const name = processName(options);
  const identity = { role: 'gateway', name } as const;
  const nats = await openBus(options, identity, life);
  life.cleanups.push(() => nats.close());
  const chaos = options.allowChaos ? new ChaosDoor(nats, identity, life) : undefined;
  const bus = chaos?.bus ?? nats;
  const store = await openStore(options, { incarnation: name, readOnly: true }, life);
  life.cleanups.push(() => store.close());
  const { host, port } = options.api ?? defaultApi;
  const moreNames = options.apiserverCertExtraSans?.split(',').flatMap((name) => name.trim() || []);
  const certificates = await loadGatewayCertificates(store, host, life, moreNames, options.certificateYears);
  const serviceRange = await retryUntilAvailable(life, () => loadServiceRange(store, requestedRange));
  await retryUntilAvailable(life, () => checkChaos(store, options));
  chaos?.openGateway();
  const authorization = await createAuthorization(controls.authorizers ? 'RBAC' : options.authorizationMode);
  const plugIns = [...(authorization?.plugIns ?? []), ...(life.plugIns ?? [])];
  const { plugInChoice, auditedClient } = controls;
  const ports = { ...life, bus, store, incarnation: name, plugIns, plugInChoice, auditedClient };
  const sharing = readerSharing(ports);
  const wiring = new Wiring(ports, sharing);
  life.cleanups.push(() => stopFollowing(wiring, sharing));
  const tokens = await openServiceAccountTokens(store, wiring, life, controls.tokenRules);
  const { cluster } = options;
  const access = { tokens, certificates, authorization, controls };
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
  life: ProcessContext,
): Promise<ServedApi> {
  await wiring.get(DefinitionFollower).start();
  await retryUntilAvailable(life, () => wiring.get(RemoteApis).start());
  await retryUntilAvailable(life, async () =>
    facts.authorization?.follow(wiring.get(LiveViews), wiring.get(RefusalBook)),
  );
  const [caches, client] = [wiring.get(TypeCaches), wiring.clientFor('gateway')];
  await retryUntilAvailable(life, () => caches.of(USER_REGISTRY.type));
  await retryUntilAvailable(life, () => assertNoOtherRange6(caches, facts.serviceRange6));
  const ensure = (objects: readonly Draft[]) =>
    retryUntilAvailable(life, () => ensureObjects(caches, client, objects).catch(markTransientIfBusy));
  const healthChecks = gatewayChecks({ bus: wiring.ports.bus, store, caches });
  const served = await serveApi(wiring, { ...facts, healthChecks, ensure }, life.cleanups);
  ensureDefaults(life, ensure, facts.authorization, facts.serviceRange);
  const { server, url, port } = served;
  // If every authenticated user may do anything, pods get no route to the API unless the administrator opens one.
  if (facts.authorization?.isEnforced) {
    const calls = serveApiTunnels(wiring.ports.bus, facts.host, port);
    life.cleanups.push(() => calls.end());
  }
  return {
    server,
    url,
    port,
    kubeconfigPath: maintainCertificates({ ...served, cluster }, life, onCaChange(store, life)),
    notice: openAccessWarning(facts.authorization),
  };
}

/** Marks 429 and 5xx errors as transient: hosts are starting, or shards are moving. */
function markTransientIfBusy(error: Error & { code?: number }): never {
  throw Object.assign(error, { mayComeLater: (error.code ?? 0) >= 429 });
}
