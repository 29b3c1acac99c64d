/** The problems that `troupe problems` lists, kept current. */
import { useEffect, useMemo } from 'react';
import type { Problem, ProblemList, ProblemReason } from '../../../schemas/problems/problem.js';
import { request, withQuery } from '../../api/request.js';
import { type Live, type Publisher, useLive } from '../../data/live.js';
import { resources } from '../../data/resource.js';
import { useWindow } from '../../data/use-window.js';

const PROBLEM_TITLES: Readonly<Record<ProblemReason, string>> = {
  ControlPlaneDegraded: 'Control plane degraded',
  ControlPlaneHealthUnknown: 'Health unknown',
  StoreServerDown: 'Store server down',
  StoreRejectsWrites: 'Store rejects writes',
  HostUnreachable: 'Host unreachable',
  HostOutdated: 'Host too old',
  ClusterCertificateExpiring: 'Cluster certificate expiring',
  HostClockSkew: 'Clocks differ',
  AgentOutdated: 'Agent outdated',
  DuplicateMachine: 'Duplicate machine',
  NodeNotReady: 'Node not ready',
  NodePressure: 'Node under pressure',
  NodeNetworkUnavailable: 'Network unavailable',
  DataPathBlocked: 'Pod traffic blocked',
  PodTrafficNotEncrypted: 'Pod traffic not encrypted',
  IngressProxyDown: 'Ingress proxy down',
  SiteAddressUnusable: 'Site address unusable',
  SiteNeighborUnreachable: 'Neighbor unreachable',
  NeighborUnreachable: 'Neighbor unreachable',
  WaitsForMachine: 'Waits for a machine',
  LimitsNotEnforced: 'Limits not enforced',
  EncryptionConfigRefused: 'Encryption configuration refused',
  SecretsNotEncrypted: 'Secrets not encrypted',
  SecretsOnDisk: 'Secrets on disk',
  FaultInjected: 'Fault injected',
  OOMKilled: 'Out of memory',
  CrashLoop: 'Crash loop',
  ImagePullFailed: 'Image pull failed',
  ContainerConfigError: 'Configuration error',
  Unschedulable: 'Unschedulable',
  StartBlocked: 'Start blocked',
  CreateFailed: 'Pods rejected',
  WorkloadDown: 'Workload down',
  NotReady: 'Not ready',
  PodFailed: 'Pod failed',
  RolloutStuck: 'Rollout stuck',
  RolloutHalted: 'Rollout halted',
  PlacementFailing: 'Not placed as specified',
  ClusterUnreachable: 'Member unreachable',
  ClusterHeld: 'Member held',
  UnmanagedObjects: 'Unmanaged objects',
  UnknownMachine: 'Unknown machine',
  UnknownVolumes: 'Unknown volumes',
  JobFailed: 'Job failed',
  ClaimPending: 'Claim unbound',
  VolumeFailed: 'Volume failed',
  VolumeFull: 'Volume full',
  VolumeFillingUp: 'Volume filling up',
  ClaimInTrash: 'Deleted claim in the trash',
  ClaimTooLarge: 'Claim too large to copy',
  ClaimOverRequest: 'Claim exceeds its request',
  AutoscalerFailing: 'Autoscaler failing',
  AutoscalerAtMaximum: 'Autoscaler at maximum',
  LoadBalancerPending: 'Load balancer pending',
  ServiceTooLarge: 'Service too large',
  LoadBalancerUnreachable: 'Load balancer unreachable',
  LoadBalancerAddressInUse: 'Load balancer address in use',
  PublishedAddressLost: 'Published address lost',
  ExternalIPRefused: 'External IP refused',
  NetworkPolicyTooLarge: 'Network policy too large',
  NetworkPolicyNotEnforced: 'Network policy not enforced',
  IngressNotServed: 'Ingress not served',
  IngressBackendMissing: 'Backend missing',
  RouteNotServed: 'Route not served',
  RouteBackendMissing: 'Backend missing',
  RouteFailing: 'Requests failing',
  ServiceDown: 'Service down',
  ServiceWithoutEndpoints: 'No endpoints',
  DomainTaken: 'Domain taken',
  CertificateNotIssued: 'Certificate not issued',
  CertificateRenewalFailed: 'Certificate not renewed',
  ChallengeFailing: 'ACME challenge failing',
  IssuerNotReady: 'Issuer not ready',
  CertificateExpiring: 'Certificate expiring',
  APIServiceDown: 'API service down',
  DeletionStuck: 'Deletion stuck',
  LogSinkFailing: 'Log sink failing',
  LogSinkLagging: 'Log sink lagging',
  AlertReceiverFailing: 'Alert receiver failing',
  AccessNotReviewed: 'Access rules newly enforced',
  ObjectsNotMigrated: 'Objects not migrated',
  OperatorFailing: 'Operator failing',
  HelmChartFailed: 'Helm release failing',
  SiteNotReserved: 'Site not reserved',
  ControllersOff: 'Controllers off',
  SetAside: 'Set aside',
  SearchFailed: 'Search for problems failed',
  CheckFailed: 'Cannot be checked',
  VolumeTransferStuck: 'Restore or move stuck',
  DataNotBackedUp: 'Data not backed up',
  BackupFailing: 'Backup failing',
  BackupOverdue: 'Backup overdue',
  BackupTargetTakenOver: 'A second copy of the cluster',
  BackupCredentialsExposed: 'The backup target needs new credentials',
  ResticOutdated: 'Restores need a newer restic',
  ManifestFailed: 'Manifest file not applied',
};

/** A newer server may have more reasons. */
export const titleOf = ({ reason }: Problem): string => PROBLEM_TITLES[reason] ?? reason;

const REFRESH_MS = 5_000;
const TICK_MS = 250;
/** A tab rests at least this long between requests, and this many times as long as the last one took. */
const REST_MS_MIN = 1_000;
const REST_FACTOR = 4;

/** Counts the changes in the pods' statuses. Problems cannot be watched, but most begin and end with such a change. */
let podChanges = 0;

async function follow(path: string, { publish, fail, signal }: Publisher<ProblemList>): Promise<void> {
  while (!signal.aborted) {
    const [seen, startMs] = [podChanges, performance.now()];
    await request<ProblemList>(path, { signal }).then(publish, fail);
    const endMs = performance.now();
    const restMs = Math.max(REST_MS_MIN, REST_FACTOR * (endMs - startMs));
    const isDue = () =>
      !document.hidden && performance.now() - endMs >= Math.max(restMs, seen === podChanges ? REFRESH_MS : 0);
    while (!signal.aborted && !isDue()) await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  }
}

/** `namespaces` is empty for all that the user may read. */
export function useProblems(namespaces: readonly string[], { withLogs }: { withLogs: boolean }): Live<ProblemList> {
  const namespace = namespaces.length === 1 ? namespaces[0] : undefined;
  const path = withQuery('/troupe/v1/problems', { namespace, logLines: withLogs ? undefined : 0 });
  const { data, ...rest } = useLive<ProblemList>(`problems ${path}`, (publisher) => void follow(path, publisher));
  const counts = useWindow({ resource: resources.pods, namespaces, limit: 0 }).data?.counts;
  useEffect(() => void podChanges++, [counts]);
  const isShown = ({ owner }: Problem) =>
    namespaces.length < 2 || !owner.namespace || namespaces.includes(owner.namespace);
  return {
    ...rest,
    data: useMemo(() => data && { ...data, problems: data.problems.filter(isShown) }, [data, namespaces.join()]),
  };
}
