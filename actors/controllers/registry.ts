/**
 * Lists all controllers. Each controller's class declares its other properties: see runtime/reconcile/controller.ts.
 */
import { hiddenKinds, kinds as builtInKinds } from '../../schemas/kind-registry.js';
import type { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import type { FrontProxy, RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import type { UsageReader } from '../../runtime/usage/usage-reader.js';
import type { BalancerSetting } from '../../schemas/addresses/balancer-pool.js';
import type { PodRanges } from '../../schemas/addresses/pod-ranges.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import { ControllerShard } from '../../runtime/reconcile/controller-shard.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { NamespaceGuards } from '../../runtime/reconcile/namespace-guards.js';
import type { NodeDirectories } from '../../runtime/reconcile/node-directories.js';
import type { NodeHeartbeats } from '../../runtime/reconcile/node-heartbeats.js';
import { CronJobController } from './workloads/cron-job/cron-job-controller.js';
import { AggregationController } from './access/aggregation-controller.js';
import { BootstrapTokensController } from './access/bootstrap-tokens-controller.js';
import { type CertificateAuthority, CertificateController } from './access/certificate-controller.js';
import { AvailabilityController } from './aggregation/availability-controller.js';
import { ClusterAuthenticationController } from './aggregation/cluster-authentication-controller.js';
import { type SecretTokens, SecretTokensController } from './access/secret-tokens-controller.js';
import { PodCertificateCleaner } from './access/pod-certificate-cleaner.js';
import { TrustBundlePublisher } from './access/trust-bundle-publisher.js';
import type { ToStorageVersion } from './storage-migration/migration-pass.js';
import { StorageMigrationController } from './storage-migration/storage-migration-controller.js';
import { UnusedTokensController } from './access/unused-tokens-controller.js';
import { CustomCleanupController } from './custom-types/custom-cleanup-controller.js';
import { CustomNamesController } from './custom-types/custom-names-controller.js';
import { daemonSetWorkload } from './workloads/daemon-set/daemon-set-workload.js';
import { PullSlotController } from './workloads/image-pulls/pull-slot-controller.js';
import { DeploymentController } from './workloads/deployment-controller.js';
import { deviceTaintController, resourceClaimController } from './devices/device-controllers.js';
import { DisruptionController } from './disruption/disruption-controller.js';
import { DefaultClassController } from './storage/default-class-controller.js';
import { EndpointSliceController } from './networking/endpoints/endpoint-slice-controller.js';
import { EndpointsController } from './networking/endpoints/endpoints-controller.js';
import { EphemeralClaimsController } from './storage/ephemeral-claims-controller.js';
import { DirectoryProvisioner } from './storage/directory-provisioner.js';
import { GarbageCollector } from './cleanup/garbage-collector.js';
import { BalancerPoolController } from './networking/balancer-pool-controller.js';
import { BalancerReleaseController } from './networking/balancer-release-controller.js';
import { GatewayController } from './networking/gateway-controller.js';
import { IngressController } from './networking/ingress-controller.js';
import { LoadBalancerController } from './networking/load-balancer-controller.js';
import { MirroringController } from './networking/endpoints/mirroring-controller.js';
import { NamespaceController } from './namespaces/namespace-controller.js';
import { RemoteContent } from './namespaces/remote-content.js';
import {
  defaultServiceAccounts,
  NamespaceDefaultsController,
  rootCaConfigMaps,
} from './namespaces/namespace-defaults-controller.js';
import type { SiteLookup } from '../../runtime/reconcile/site-lookup.js';
import { NodeIpamController } from './nodes/node-ipam-controller.js';
import { NodeLifecycleController } from './nodes/node-lifecycle-controller.js';
import { JobOrphansController } from './workloads/job/job-orphans-controller.js';
import { jobWorkload } from './workloads/job/job-workload.js';
import { TtlAfterFinishedController } from './workloads/ttl-after-finished-controller.js';
import type { BuiltInMetricsDependencies } from './autoscaling/built-in/built-in-metrics.js';
import { MetricAdapters } from './autoscaling/metric-adapters.js';
import { PodAutoscaler } from './autoscaling/pod-autoscaler.js';
import { PodGarbageCollector } from './cleanup/pod-garbage-collector.js';
import { PolicyStatusController } from './admission/policy-status-controller.js';
import { QuotaController } from './quota/quota-controller.js';
import { replicaSetWorkload } from './workloads/replica-set-workload.js';
import { replicationControllerWorkload } from './workloads/replication-controller-workload.js';
import { ReservationController } from './networking/reservation-controller.js';
import { ServiceCidrController } from './networking/service-cidr-controller.js';
import { SiteReservationController } from './nodes/sites/site-reservation-controller.js';
import { SiteEvictionController, type SiteEvictionDependencies } from './nodes/sites/site-eviction-controller.js';
import { SilentNodes } from './nodes/silent-nodes.js';
import {
  ClaimProtectionController,
  VolumeProtectionController,
  AttributesClassProtectionController,
} from './storage/storage-protection-controller.js';
import { UnusedClaimsController } from './storage/unused-claims-controller.js';
import { statefulSetWorkload } from './workloads/stateful-set/stateful-set-workload.js';
import { TaintEvictionController } from './nodes/taint-eviction-controller.js';
import { WorkloadController } from './workloads/workload-controller.js';
import { AttachDetachController } from './storage/attach-detach-controller.js';
import { VolumeBindingController } from './storage/volume-binding-controller.js';
import { OutsideFederation } from './namespaces/outside-federation.js';
import { podsHome } from '../../runtime/shards/ranking.js';
import type { MemberBids } from '../../runtime/reconcile/member-bids.js';
import { SiteHealingController } from './nodes/healing/site-healing-controller.js';
import { ReplacementController } from './nodes/replacement/replacement-controller.js';
import type { FastReplacement } from '../../schemas/kinds/core/node-failure.js';

export interface ControllerRegistryDependencies {
  /** Defaults to the built-in kinds. */
  readonly kinds?: KindCatalog;
  readonly namespaceGuards: NamespaceGuards;
  readonly heartbeats: NodeHeartbeats;
  /** Without these two, no disconnection policy of a site evicts pods. */
  readonly sites?: SiteLookup;
  readonly explainPlacement?: SiteEvictionDependencies['explainPlacement'];
  readonly directories: Pick<NodeDirectories, 'create' | 'remove' | 'trash' | 'undelete'>;
  /** Pod resource usage, for autoscalers. */
  readonly usage: Pick<UsageReader, 'of'>;
  /** Without it, custom and external metrics need an adapter. */
  readonly builtInMetrics?: BuiltInMetricsDependencies;
  /** Without it, StorageVersionMigrations are ignored. */
  readonly toStorageVersion?: ToStorageVersion;
  /** Cluster-wide records, which mark one-time actions as done, and the state of the store's encryption. */
  readonly records: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent' | 'reloadEncryption' | 'countOutdated'>;
  readonly tokens: SecretTokens;
  readonly ca: CertificateAuthority;
  /** This and the next two: the aggregated APIs, a client for their servers, and the front proxy's certificates. */
  readonly apis: Pick<RemoteApis, 'start' | 'all' | 'of'>;
  readonly servers: Pick<RemoteServers, 'request'>;
  readonly frontProxy: FrontProxy;
  /** All trusted CAs, as PEM. Read each time a controller is created. */
  readonly caCertificatePem: string;
  /** Seed for the nodes' pod ranges. Defaults to `caCertificatePem`. */
  readonly rangesSeed?: string | undefined;
  /** The pool from which pod ranges are allocated. Defaults to `defaultPodRanges`. */
  readonly podRanges?: PodRanges | undefined;
  /** The load balancer address pool, or 'off'. If absent, load balancers use node addresses. */
  readonly balancerPool?: BalancerSetting | undefined;
  /** How long a node may be silent. Defaults to 20 s. */
  readonly nodeGraceMs?: number | undefined;
  /** Absent in a cluster that never had the setting, which then keeps Kubernetes' timing. */
  readonly fastReplacement?: FastReplacement | undefined;
  /** How many pods in sites may pull images in advance at once. */
  readonly imagePullsMax?: number | undefined;
  /** Without it, autoscalers in federated namespaces are skipped. */
  readonly memberBids?: MemberBids | undefined;
  /** Creates the controllers of features. Before storage format 4, they run in the shards of other controllers. */
  readonly featureControllers?: () => readonly Controller[];
}

const local = (controller: Controller, copiedType?: string): Controller =>
  new OutsideFederation(controller, copiedType);
const byNamespace = (create: ControllerShard['create']): ControllerShard => new ControllerShard(create, true);

/** The shards before storage format 4. From then on, hosts split those whose controllers need not run together. */
export function controllerShards(dependencies: ControllerRegistryDependencies): readonly ControllerShard[] {
  const { namespaceGuards, heartbeats, directories, usage, records, tokens, nodeGraceMs } = dependencies;
  const { apis, servers, frontProxy, ca, balancerPool, rangesSeed = dependencies.caCertificatePem } = dependencies;
  const { sites, explainPlacement, imagePullsMax, fastReplacement } = dependencies;
  const { featureControllers = () => [] } = dependencies;
  const { kinds = new KindCatalog(builtInKinds, hiddenKinds) } = dependencies;
  return [
    byNamespace(() => [local(new WorkloadController(replicaSetWorkload), 'replicasets.apps')]),
    byNamespace(() => [local(new WorkloadController(replicationControllerWorkload), 'replicationcontrollers')]),
    new ControllerShard(() => [
      local(new WorkloadController(daemonSetWorkload), 'daemonsets.apps'),
      new PullSlotController(imagePullsMax),
    ]),
    byNamespace(() => [local(new WorkloadController(statefulSetWorkload), 'statefulsets.apps')]),
    byNamespace(() => [local(new WorkloadController(jobWorkload), 'jobs.batch'), new JobOrphansController()]),
    byNamespace(() => [new TtlAfterFinishedController()]),
    new ControllerShard(() => [local(new CronJobController(), 'cronjobs.batch')]),
    byNamespace(() => [local(new DeploymentController(), 'deployments.apps')]),
    new ControllerShard(() => [new NamespaceController(namespaceGuards, kinds, new RemoteContent(apis, servers))]),
    new ControllerShard(() => [new NamespaceDefaultsController(defaultServiceAccounts)]),
    new ControllerShard(() => [new NamespaceDefaultsController(rootCaConfigMaps(dependencies.caCertificatePem))]),
    new ControllerShard(() => [new GarbageCollector(kinds)]),
    // Each follows all pods.
    new ControllerShard(() => [
      new PodGarbageCollector(),
      deviceTaintController(),
      ...featureControllers().filter(({ home }) => home === podsHome),
    ]),
    ControllerShard.sharingState(() => {
      const silence = new SilentNodes();
      return [
        new NodeLifecycleController(heartbeats, silence, nodeGraceMs, sites, fastReplacement),
        ...(sites ? [new SiteReservationController(sites)] : []),
        new TaintEvictionController(silence),
        ...(fastReplacement && explainPlacement
          ? [new ReplacementController(fastReplacement, silence, explainPlacement)]
          : []),
        ...(sites && explainPlacement
          ? [
              new SiteEvictionController({ heartbeats, sites, explainPlacement }, silence),
              new SiteHealingController(sites),
            ]
          : []),
      ];
    }),
    new ControllerShard(() => [new NodeIpamController(rangesSeed, dependencies.podRanges)]),
    byNamespace(() => [local(new DisruptionController(kinds))]),
    byNamespace(() => [
      new OutsideFederation(
        new PodAutoscaler(
          kinds,
          usage,
          new MetricAdapters(apis, servers, kinds, dependencies.builtInMetrics),
          dependencies.memberBids,
        ),
        'horizontalpodautoscalers.autoscaling',
        dependencies.memberBids !== undefined,
      ),
    ]),
    new ControllerShard(() => [new CustomNamesController()]),
    new ControllerShard(() => [
      new CustomCleanupController(namespaceGuards),
      ...(dependencies.toStorageVersion
        ? [new StorageMigrationController(kinds, dependencies.toStorageVersion, records)]
        : []),
    ]),
    new ControllerShard(() => [new ReservationController(namespaceGuards)]),
    byNamespace(() => [new ClaimProtectionController(), local(new UnusedClaimsController(), 'persistentvolumeclaims')]),
    // Hosts of 0.3.0 know no shard of the second controller, so this one must not be split.
    ControllerShard.sharingState(() => [new VolumeProtectionController(), new AttributesClassProtectionController()]),
    new ControllerShard(() => [new ServiceCidrController()]),
    new ControllerShard(() => [local(balancerController(balancerPool))]),
    new ControllerShard(() => [local(new IngressController(records))]),
    new ControllerShard(() => [new GatewayController(kinds, records, balancerPool === 'off' ? [] : balancerPool)]),
    new ControllerShard(() => [local(new VolumeBindingController(), 'persistentvolumeclaims')]),
    new ControllerShard(() => [new AttachDetachController()]),
    byNamespace(() => [new EphemeralClaimsController(), resourceClaimController()]),
    new ControllerShard(() => [new DefaultClassController(records)]),
    new ControllerShard(() => [local(new DirectoryProvisioner(directories), 'persistentvolumeclaims')]),
    byNamespace(() => [local(new EndpointSliceController())]),
    byNamespace(() => [local(new EndpointsController())]),
    byNamespace(() => [local(new MirroringController())]),
    byNamespace(() => [new QuotaController(kinds)]),
    new ControllerShard(() => [new SecretTokensController(tokens, dependencies.caCertificatePem)]),
    new ControllerShard(() => [new UnusedTokensController()]),
    new ControllerShard(() => [new AggregationController()]),
    new ControllerShard(() => [
      new CertificateController(ca),
      new PodCertificateCleaner(),
      new TrustBundlePublisher(dependencies.caCertificatePem),
    ]),
    new ControllerShard(() => [new BootstrapTokensController()]),
    new ControllerShard(() => [new ClusterAuthenticationController(dependencies.caCertificatePem, frontProxy)]),
    new ControllerShard(() => [new AvailabilityController(servers)]),
    // Shared, so that hosts of 0.3.0 agree on the list of shards.
    new ControllerShard(() => [
      new PolicyStatusController(kinds),
      ...featureControllers().filter(({ home }) => home !== podsHome),
    ]),
  ];
}

function balancerController(setting: BalancerSetting | undefined): Controller {
  if (setting === 'off') return new BalancerReleaseController();
  return setting ? new BalancerPoolController(setting) : new LoadBalancerController();
}

/** Creates the controllers of all shards without starting them, for a process that runs them all. */
export function controllers(dependencies: ControllerRegistryDependencies): Controller[] {
  return controllerShards(dependencies).flatMap(({ create }) => create());
}
