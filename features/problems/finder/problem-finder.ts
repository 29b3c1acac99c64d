/** Applies the rules to the caches. It does nothing between searches, and parses only objects that have changed. */
import type { Bus } from '../../../bus/bus.js';
import type { HostClockOffset } from '../../../schemas/clock-offset.js';
import type { UnsupportedHost } from '../../../schemas/messages/hosts.js';
import { StatusError } from '../../../schemas/errors.js';
import { keyOf, type Pod } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { CacheEntry, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { ClaimSurvey } from './claim-survey.js';
import { ClaimUsages } from './claim-usages.js';
import { type ReadApiCertificates, reportExpiringCertificates } from './cluster-certificate-reports.js';
import { findUncoveredData } from './coverage-findings.js';
import { argumentsOf, type Finding, sentence, timeOr } from './finding.js';
import { findFleetFaults } from './fleet-health-reports.js';
import { type FoundProblem, groupFindings, ownerKeyOf, type Report } from './group-findings.js';
import { reportClockOffsets } from './host-clock-reports.js';
import { findFailingOperators } from './operator-findings.js';
import { type ProblemQuery, ProblemScope } from './problem-scope.js';
import { findFailingRoutes } from './route-findings.js';
import { type Rule, rules } from './rules.js';
import { findServicesWithoutPods } from './service-findings.js';
import { ServiceSurvey } from './service-survey.js';
import { findFullVolume } from './storage-findings.js';
import { StoreKeyReports } from './store-key-reports.js';
import { StoreServerReports } from './store-server-reports.js';
import { type ContainmentSources, findControllersOff, findSetAside } from './containment-reports.js';
import { type FindHostFailure, findUnreachableHosts } from './unreachable-hosts.js';
import { UnknownVolumes } from './unknown-volumes.js';
import { UnmigratedObjects } from './unmigrated-objects.js';
import { findUnplacedObjects } from './unplaced-objects.js';
import { reportUnsupportedHosts } from './unsupported-host-reports.js';
import { VolumeReports } from './volume-reports.js';
import { findPodsOfRemovedNodes, findWaitingPods } from './waiting-pods.js';

export interface ProblemFinderDependencies extends ContainmentSources {
  readonly caches: ResourceCaches;
  readonly kinds: Pick<KindCatalog, 'byType' | 'byGroupAndKind' | 'stored'>;
  readonly clock: Clock;
  /** Without it, volumes are not measured. */
  readonly bus?: Pick<Bus, 'openStream'> | undefined;
  readonly readApiCertificates?: ReadApiCertificates | undefined;
  readonly findHostFailure?: FindHostFailure | undefined;
  readonly findClockOffsets?: (() => readonly HostClockOffset[]) | undefined;
  readonly findUnsupportedHosts?: (() => readonly UnsupportedHost[]) | undefined;
}

/** Parsing this many objects takes about 10 ms, after which other requests get their turn. */
const PARSED_PER_TURN = 500;
const NONE: readonly Finding[] = [];

const nodeOf = ({ fields }: CacheEntry): string => fields?.['spec.nodeName'] ?? '';

/** In a site that is online, a lost node does not hide its pods: they are probably down, and may never be replaced. */
function findHidingNodes(lostNodes: ReadonlySet<string>, nodes: readonly CacheEntry[]): Set<string> {
  const online = new Set(nodes.flatMap(({ name, labels }) => (lostNodes.has(name) ? [] : labels?.[SITE_LABEL] || [])));
  const hides = ({ name, labels }: CacheEntry): boolean =>
    lostNodes.has(name) && !online.has(labels?.[SITE_LABEL] ?? '');
  return new Set(nodes.filter(hides).map(({ name }) => name));
}

export class ProblemFinder {
  readonly #findings = new WeakMap<CacheEntry, readonly Finding[]>();
  readonly #podsWithClaims = new WeakSet<CacheEntry>();
  readonly #usages: ClaimUsages | undefined;
  readonly #unknownVolumes: UnknownVolumes | undefined;
  readonly #volumeReports: VolumeReports | undefined;
  readonly #unmigrated: UnmigratedObjects;
  readonly #storeServers: StoreServerReports;
  readonly #storeKey: StoreKeyReports;
  #parsed = 0;

  constructor(private readonly deps: ProblemFinderDependencies) {
    this.#unmigrated = new UnmigratedObjects(deps.caches);
    this.#storeServers = new StoreServerReports(deps.records);
    this.#storeKey = new StoreKeyReports(deps.records);
    this.#usages = deps.bus && new ClaimUsages(deps.bus, deps.clock);
    this.#unknownVolumes = deps.bus && new UnknownVolumes(deps.bus, deps.clock);
    this.#volumeReports = deps.bus && new VolumeReports(deps.bus, deps.clock);
  }

  /** Throws ServiceUnavailableError if the store is unavailable. */
  async find(query: ProblemQuery): Promise<{ problems: FoundProblem[]; forbidden: string[] }> {
    const { caches, kinds, clock } = this.deps;
    const scope = new ProblemScope(caches, kinds, query);
    const nowMs = clock.now();
    const reports: Report[] = [];
    const lostNodes = new Set<string>();
    let hidingNodes = new Set<string>();
    const terminating = new Set<string>();
    const mounting: CacheEntry[] = [];
    for (const rule of rules) {
      for (const entry of await scope.list(rule.type)) {
        if (rule.concerns?.(entry) === false || hidingNodes.has(nodeOf(entry))) continue;
        const cached = this.#findings.get(entry);
        const own = cached === NONE ? undefined : await this.#report(scope, rule, entry, nowMs);
        if (this.#podsWithClaims.has(entry)) mounting.push(entry);
        if (!own || this.#findings.get(entry) === NONE) continue;
        const { deletionTimestamp } = entry.ties;
        if (rule.type === 'pods' && deletionTimestamp && parseTime(deletionTimestamp) >= nowMs)
          terminating.add(ownerKeyOf(await scope.ownerOf('Pod', entry)));
        if (own[0]?.finding.reason === 'NodeNotReady') lostNodes.add(entry.name);
        reports.push(...own);
      }
      if (rule.type === 'nodes') hidingNodes = findHidingNodes(lostNodes, await scope.list('nodes'));
    }
    reports.push(...(await this.#findFullVolumes(scope, mounting, nowMs)));
    const survey = this.#volumeReports && (await ClaimSurvey.take(scope, this.#volumeReports));
    if (survey) reports.push(...survey.findOversized(mounting, nowMs), ...(await survey.findLost(nowMs)));
    for (const [entry, finding] of [...(await findFailingOperators(scope, kinds)), ...(await findUncoveredData(scope))])
      reports.push(...(await reportsOf(scope, entry, [finding], nowMs)));
    for (const [entry, findings] of await findUnplacedObjects(scope, kinds))
      reports.push(...(await reportsOf(scope, entry, findings, nowMs)));
    for (const [pod, finding] of [...(await findWaitingPods(scope)), ...(await findPodsOfRemovedNodes(scope, nowMs))])
      reports.push(...(await reportsOf(scope, pod, [finding], nowMs)));
    const services = new ServiceSurvey(scope, nowMs);
    for (const find of [findServicesWithoutPods, findFailingRoutes])
      for (const [entry, finding] of await find(scope, services))
        reports.push(...(await reportsOf(scope, entry, [finding], nowMs)));
    for (const [crd, finding] of await this.#unmigrated.find(scope))
      reports.push(...(await reportsOf(scope, crd, [finding], nowMs)));
    const readyNodes = (await scope.list('nodes')).filter(({ name }) => !lostNodes.has(name));
    for (const [node, finding] of (await this.#unknownVolumes?.find(scope, readyNodes)) ?? [])
      reports.push(...(await reportsOf(scope, node, [finding], clock.now())));
    reports.push(...(await findSetAside(this.deps, scope)), ...(await findControllersOff(this.deps, nowMs)));
    reports.push(...(await this.#findControlPlaneFaults(scope, nowMs)), ...this.#storeServers.findRejections(nowMs));
    reports.push(...(await reportExpiringCertificates(this.deps.readApiCertificates, scope, nowMs)));
    reports.push(...(await this.#storeKey.find(scope, nowMs)));
    const lasting = reports.filter(
      ({ finding, owner }) => !finding.mayAwaitTermination || !terminating.has(ownerKeyOf(owner)),
    );
    return { problems: groupFindings(survey?.explainFullDisks(lasting) ?? lasting), forbidden: [...scope.forbidden] };
  }

  /** For when `find` has failed: returns the added store servers that are down, and so explain it. */
  async findStoreOutages(query: ProblemQuery): Promise<FoundProblem[]> {
    const { caches, kinds, clock } = this.deps;
    const reports = await this.#storeServers.findUnreachable(new ProblemScope(caches, kinds, query), clock.now());
    const withNote = ({ finding, ...report }: Report): Report => ({
      ...report,
      finding: { ...finding, cause: `${finding.cause} Other problems cannot be listed.` },
    });
    return groupFindings(reports.map(withNote));
  }

  /** A fleet's supervisors report a store server with more detail. */
  async #findControlPlaneFaults(scope: ProblemScope, nowMs: number): Promise<Report[]> {
    const [ofFleet, own] = [
      await findFleetFaults(scope, nowMs),
      await this.#storeServers.findUnreachable(scope, nowMs),
    ];
    const all = ofFleet.some(({ finding }) => finding.reason === 'StoreServerDown') ? ofFleet : [...ofFleet, ...own];
    const clocks = await reportClockOffsets(this.deps.findClockOffsets?.() ?? [], scope, nowMs);
    const outdated = await reportUnsupportedHosts(this.deps.findUnsupportedHosts?.() ?? [], scope, nowMs);
    return [...all, ...clocks, ...outdated, ...(await findUnreachableHosts(this.deps.findHostFailure, scope, nowMs))];
  }

  /** An object that a rule cannot handle becomes a problem itself, so that it hides no other. */
  async #report(scope: ProblemScope, rule: Rule, entry: CacheEntry, nowMs: number): Promise<Report[]> {
    try {
      const reports = await reportsOf(
        scope,
        entry,
        this.#findings.get(entry) ?? (await this.#evaluate(rule, entry)),
        nowMs,
      );
      if (reports.some(({ finding }) => !Number.isFinite(finding.sinceMs)))
        throw new RangeError('it has an invalid time');
      return reports;
    } catch (error) {
      if (error instanceof StatusError) throw error;
      const cause = `The object cannot be checked: ${sentence((error as Error).message)}`;
      const finding: Finding = {
        reason: 'CheckFailed',
        sinceMs: timeOr(entry.object),
        cause,
        advice: 'Look for a malformed value in it.',
      };
      return reportsOf(scope, entry, [finding], nowMs);
    }
  }

  async #evaluate(rule: Rule, entry: CacheEntry): Promise<readonly Finding[]> {
    if (++this.#parsed % PARSED_PER_TURN === 0) await sleep(this.deps.clock, 0);
    const { object } = entry;
    const found = rule.find(object);
    const findings = found.length > 0 ? found : NONE;
    this.#findings.set(entry, findings);
    const { spec, status } = object as Pod;
    const mayMount = rule.type === 'pods' && status?.phase === 'Running';
    if (mayMount && spec.volumes?.some((volume) => volume.persistentVolumeClaim ?? volume.ephemeral))
      this.#podsWithClaims.add(entry);
    return findings;
  }

  /** Nodes in sites are not asked, because their traffic is budgeted. */
  async #findFullVolumes(scope: ProblemScope, pods: readonly CacheEntry[], nowMs: number): Promise<Report[]> {
    if (!this.#usages || pods.length === 0) return [];
    const claims = new Map((await scope.list('persistentvolumeclaims')).map((entry) => [entry.key, entry]));
    const nodes = await this.deps.caches.of('nodes');
    const asked = [...new Set(pods.map(nodeOf))].filter((name) => !nodes.get(name)?.labels?.[SITE_LABEL]);
    const usages = await this.#usages.of(asked);
    const reports: Report[] = [];
    for (const pod of pods) {
      for (const usage of usages.get(nodeOf(pod))?.filter(({ podUid }) => podUid === pod.uid) ?? []) {
        const claim = claims.get(keyOf(pod.namespace, usage.claim));
        if (!claim) continue;
        claims.delete(claim.key);
        reports.push(...(await reportsOf(scope, claim, findFullVolume(usage, nowMs), nowMs)));
      }
    }
    return reports;
  }
}

/** Keeps the findings that apply now, at most one per reason, and adds their owner and Event. */
async function reportsOf(
  scope: ProblemScope,
  entry: CacheEntry,
  findings: readonly Finding[],
  nowMs: number,
): Promise<Report[]> {
  const reports: Report[] = [];
  for (const finding of findings) {
    const { reason, sinceMs, graceMs = 0, untilMs = Number.POSITIVE_INFINITY } = finding;
    if (nowMs < sinceMs + graceMs || nowMs > untilMs || reports.some((report) => report.finding.reason === reason))
      continue;
    if (finding.standsInFor && (await scope.includes(finding.standsInFor, undefined))) continue;
    if (await finding.unless?.(scope.lookup, scope.listLookup, nowMs)) continue;
    const event = finding.event && (await scope.eventOf(entry, finding.event, nowMs));
    if (finding.event?.isRequired && event === undefined) continue;
    const { object, namespace, name } = entry;
    const { kind } = object;
    const command = finding.command ?? `kubectl describe ${kind.toLowerCase()} ${argumentsOf(object)}`;
    const startMs = finding.beganWith ? await scope.startOf(entry, finding.beganWith, sinceMs) : sinceMs;
    reports.push({
      finding,
      startMs,
      event,
      command,
      object: { kind, namespace, name },
      owner: await scope.ownerOf(kind, entry),
    });
  }
  return reports;
}
