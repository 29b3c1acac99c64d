/** Every detector that needs more than one object: several types, a node's answer, or the state of the process. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import type { ClaimSurvey } from './claim-survey.js';
import { ClaimUsages } from './claim-usages.js';
import { reportExpiringCertificates } from './cluster-certificate-reports.js';
import { findControllersOff, findSetAside } from './containment-reports.js';
import { findUncoveredData } from './coverage-findings.js';
import type { Finding } from './finding.js';
import { findFleetFaults } from './fleet-health-reports.js';
import { findFullVolumes } from './full-volumes.js';
import type { Report } from './group-findings.js';
import { reportClockOffsets } from './host-clock-reports.js';
import { findFailingOperators } from './operator-findings.js';
import type { ProblemFinderDependencies } from './problem-finder.js';
import type { ProblemScope } from './problem-scope.js';
import { reportsOf } from './reports-of.js';
import { findFailingRoutes } from './route-findings.js';
import type { RuleResults } from './rule-search.js';
import { findServicesWithoutPods } from './service-findings.js';
import type { ServiceSurvey } from './service-survey.js';
import { KeyFileReports } from './key-file-reports.js';
import { StoreKeyReports } from './store-key-reports.js';
import type { StoreServerReports } from './store-server-reports.js';
import { UnknownVolumes } from './unknown-volumes.js';
import { UnmigratedObjects } from './unmigrated-objects.js';
import { findUnplacedObjects } from './unplaced-objects.js';
import { findUnreachableHosts } from './unreachable-hosts.js';
import { reportUnsupportedHosts } from './unsupported-host-reports.js';
import { findPodsOfRemovedNodes, findWaitingPods } from './waiting-pods.js';

/** What the detectors of one search share. */
export interface Search extends RuleResults {
  readonly scope: ProblemScope;
  readonly nowMs: number;
  readonly services: ServiceSurvey;
  /** Undefined if nodes cannot be asked. */
  readonly claims: ClaimSurvey | undefined;
}

export type Detector = (search: Search) => Promise<readonly Report[]>;

type Found = Iterable<readonly [CacheEntry, Finding | readonly Finding[]]>;

/** By what each looks for. Some remember answers between searches. */
export function createDetectors(
  deps: ProblemFinderDependencies,
  storeServers: StoreServerReports,
): Readonly<Record<string, Detector>> {
  const { bus, caches, clock, kinds, records } = deps;
  const usages = bus && new ClaimUsages(bus, clock);
  const unknownVolumes = bus && new UnknownVolumes(bus, clock);
  const unmigrated = new UnmigratedObjects(caches);
  const storeKey = new StoreKeyReports(records);
  const keyFile = new KeyFileReports(records);

  /** A node's answer may be newer than the start of the search, so the time is read again. */
  const inObjects =
    (find: (search: Search) => Promise<Found>): Detector =>
    async (search) => {
      const reports: Report[] = [];
      for (const [entry, findings] of await find(search))
        reports.push(...(await reportsOf(search.scope, entry, [findings].flat(), clock.now())));
      return reports;
    };

  return {
    'full volumes': inObjects(async ({ scope, mounting, nowMs }) =>
      usages ? findFullVolumes(scope, usages, mounting, nowMs) : [],
    ),
    'oversized claims': async ({ claims, mounting, nowMs }) => claims?.findOversized(mounting, nowMs) ?? [],
    'lost claims': async ({ claims, nowMs }) => claims?.findLost(nowMs) ?? [],
    'failing operators': inObjects(({ scope }) => findFailingOperators(scope, kinds)),
    'data without backups': inObjects(({ scope }) => findUncoveredData(scope)),
    'unplaced objects': inObjects(({ scope }) => findUnplacedObjects(scope, kinds)),
    'pods that wait for a machine': inObjects(({ scope }) => findWaitingPods(scope)),
    'pods of removed nodes': inObjects(({ scope, nowMs }) => findPodsOfRemovedNodes(scope, nowMs)),
    'Services without pods': inObjects(({ scope, services }) => findServicesWithoutPods(scope, services)),
    'failing routes': inObjects(({ scope, services }) => findFailingRoutes(scope, services)),
    'unmigrated objects': inObjects(({ scope }) => unmigrated.find(scope)),
    'unknown volumes': inObjects(
      async (search) => unknownVolumes?.find(search.scope, await readyNodesOf(search)) ?? [],
    ),
    'objects that are set aside': ({ scope }) => findSetAside(deps, scope),
    'controllers that are off': ({ nowMs }) => findControllersOff(deps, nowMs),
    'faults of the control plane': (search) => findControlPlaneFaults(search, storeServers),
    'clock offsets': ({ scope, nowMs }) => reportClockOffsets(deps.findClockOffsets?.() ?? [], scope, nowMs),
    'outdated hosts': ({ scope, nowMs }) => reportUnsupportedHosts(deps.findUnsupportedHosts?.() ?? [], scope, nowMs),
    'unreachable hosts': ({ scope, nowMs }) => findUnreachableHosts(deps.findHostFailure, scope, nowMs),
    'rejected writes': async ({ nowMs }) => storeServers.findRejections(nowMs),
    'expiring certificates': ({ scope, nowMs }) => reportExpiringCertificates(deps.readApiCertificates, scope, nowMs),
    'a store without a key': ({ scope, nowMs }) => storeKey.find(scope, nowMs),
    'a refused encryption configuration': ({ scope, nowMs }) => keyFile.find(scope, nowMs),
  };
}

const readyNodesOf = async ({ scope, lostNodes }: Search): Promise<CacheEntry[]> =>
  (await scope.list('nodes')).filter(({ name }) => !lostNodes.has(name));

/** A fleet's supervisors report a store server with more detail. */
async function findControlPlaneFaults({ scope, nowMs }: Search, storeServers: StoreServerReports): Promise<Report[]> {
  const ofFleet = await findFleetFaults(scope, nowMs);
  const own = await storeServers.findUnreachable(scope, nowMs);
  return ofFleet.some(({ finding }) => finding.reason === 'StoreServerDown') ? ofFleet : [...ofFleet, ...own];
}
