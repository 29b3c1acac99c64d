/** `troupe host`: a process that runs actors. Any number of hosts share the work. */
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import { KeptFrontProxy } from '../../gateway/access/front-proxy.js';
import { firstPemOf, signerOfClients, trustedPem } from '../../gateway/access/kept-authority.js';
import { HostAdmin } from '../../runtime/host/admin.js';
import { AdminFaults } from '../../runtime/host/admin-faults.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { incarnationOf } from '../../runtime/shards/host-leases.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { SchedulerConfiguration } from '../../actors/scheduler/profiles/default-profile.js';
import type { TokenRules } from '../../gateway/access/token-rules.js';
import { type AdmissionFlags, plugInChoiceIn } from '../admission/admission-flags.js';
import { type AuditFlags, auditIn } from '../audit/audit-flags.js';
import { type TokenFlags, tokenRulesIn } from '../auth/token-flags.js';
import { certificateAuthority } from '../auth/certificate-authority.js';
import { type EdgeFlag, keepEdgeSwitch } from '../control-plane/edge-switch.js';
import { podTokens } from '../auth/pod-tokens.js';
import type { Life } from '../process/process-ports.js';
import { Wiring } from '../wiring/wiring.js';
import type { WiringPorts } from '../wiring/wiring-ports.js';
import { followCertificates } from '../auth/served-certificates.js';
import { askedServiceRanges, foundServiceRange } from '../control-plane/service-ranges.js';
import { schedulingOf, type SchedulingOptions } from '../control-plane/scheduler-config.js';
import { type BalancerPoolFlag, balancerPoolIn } from '../flags/balancer-pool-flag.js';
import { type NodeGraceFlag, nodeGraceIn } from '../flags/node-grace-flag.js';
import { type PodRangeFlags, podRangesIn } from '../flags/pod-range-flags.js';
import { ChaosDoor } from '../process/chaos-door.js';
import { recordChaos } from './chaos-permission.js';
import { hostAuthority, tokensOf } from './authority.js';
import { startClusterHost } from './cluster-host.js';
import { openBus, openLeases, openStore, untilThere } from './connections.js';
import { tellOfAuthority, whenAuthorityChanges } from './follow-authority.js';
import { livesUntilSignal, sinceStart } from './process-life.js';
import { hostSharing, stopFollowing } from './sharing.js';
import { type ClusterOptions, processName } from './settings.js';

export interface ServiceRangeFlag {
  readonly serviceCidr?: string;
}

export interface HostOptions
  extends ClusterOptions,
    ServiceRangeFlag,
    SchedulingOptions,
    NodeGraceFlag,
    PodRangeFlags,
    AdmissionFlags,
    AuditFlags,
    TokenFlags,
    EdgeFlag {
  readonly data: string;
}

export function host(options: HostOptions): Promise<void> {
  const scheduler = schedulingOf(options);
  return livesUntilSignal('host', options.data, async (life) => {
    const name = processName(options);
    const hosting = { ...life, plugInChoice: await plugInChoiceIn(options), tokenRules: await tokenRulesIn(options) };
    const { auditedClient } = await auditIn(options, life);
    await startHostProcess(options, name, { ...hosting, auditedClient }, scheduler, false);
    life.progress.say(`Host ${name} of cluster ${options.cluster} is ready after ${sinceStart()}.`);
  });
}

/**
 * Connects and joins the cluster. Returns what a gateway in the same process can share; `isWatched` is true if there is
 * one.
 */
export async function startHostProcess(
  options: ClusterOptions & PodRangeFlags & BalancerPoolFlag & NodeGraceFlag & EdgeFlag & ServiceRangeFlag,
  name: string,
  life: Life &
    Pick<WiringPorts, 'plugIns' | 'plugInChoice' | 'auditedClient'> & { readonly tokenRules?: TokenRules | undefined },
  scheduler: SchedulerConfiguration | undefined,
  isWatched: boolean,
) {
  const [podRanges, balancerPool, nodeGraceMs] = [podRangesIn(options), balancerPoolIn(options), nodeGraceIn(options)];
  const asked = askedServiceRanges(options.serviceCidr)?.range;
  const identity = { role: 'host', name } as const;
  const nats = await openBus(options, identity, life);
  life.ends.push(() => nats.close());
  const chaos = options.allowChaos ? new ChaosDoor(nats, identity, life) : undefined;
  const bus = chaos?.bus ?? nats;
  const incarnation = incarnationOf(name, Buffer.from(life.random.bytes(8)).toString('hex'));
  const store = await openStore(options, { incarnation }, life);
  life.ends.push(() => store.close());
  await untilThere(life, () => recordChaos(store, options));
  const leases = await openLeases(options, life);
  life.ends.push(() => leases.close());
  await untilThere(life, () => keepEdgeSwitch(store, options.edge));
  const founding = { store, asked, pods: podRanges?.cluster, progress: life.progress };
  const serviceRange = await untilThere(life, () => foundServiceRange(founding));
  const certificates = await hostAuthority(store, life, options.certificateYears);
  let { ca } = certificates;
  const ports = { ...life, bus, store, incarnation };
  const sharing = hostSharing(ports, { host: name, leases, isWatched });
  const wiring = new Wiring(ports, sharing);
  life.ends.push(() => stopFollowing(wiring, sharing));
  const caches = wiring.get(TypeCaches);
  const tokens = await tokensOf(store, wiring, life, life.tokenRules);
  const clusterHost = await startClusterHost(wiring, sharing, {
    get caCertificatePem() {
      return trustedPem(ca);
    },
    rangesSeed: firstPemOf(ca),
    tokens: podTokens(tokens, caches),
    authority: certificateAuthority(wiring, () => signerOfClients(ca)),
    frontProxy: wiring.get(KeptFrontProxy),
    scheduler,
    serviceRange,
    podRanges,
    balancerPool,
    nodeGraceMs,
  });
  const changed = (next: ClusterCertificates) => {
    ({ ca } = next);
    return tellOfAuthority(next, clusterHost.running.controllers, wiring.clientFor('gateway'));
  };
  // Gateways cannot write, so hosts renew.
  followCertificates(certificates, life, changed, whenAuthorityChanges(store, life));
  const resourceTypes = () => wiring.get(KindCatalog).stored.map(({ type }) => type);
  const admin = new HostAdmin({ bus, clock: life.clock, host: clusterHost.running, resourceTypes, pid: process.pid });
  admin.start();
  life.ends.push(() => admin.stop());
  chaos?.openHost(new AdminFaults(clusterHost.running));
  life.ends.push(() => clusterHost.leave());
  return { wiring, store, tokens, certificates, serviceRange };
}
