/** Runs the rules and the detectors, and groups what they find. It does nothing between searches. */
import type { Bus } from '../../../bus/bus.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { HostClockOffset } from '../../../schemas/clock-offset.js';
import { StatusError } from '../../../schemas/errors.js';
import type { UnsupportedHost } from '../../../schemas/messages/hosts.js';
import { ClaimSurvey } from './claim-survey.js';
import type { ReadApiCertificates } from './cluster-certificate-reports.js';
import { type ContainmentSources, ofControlPlane } from './containment-reports.js';
import { createDetectors, type Detector, type Search } from './detectors.js';
import { type Finding, sentence } from './finding.js';
import { type FoundProblem, groupFindings, ownerKeyOf, type Report } from './group-findings.js';
import { type ProblemQuery, ProblemScope } from './problem-scope.js';
import { RuleSearch } from './rule-search.js';
import { ServiceSurvey } from './service-survey.js';
import { StoreServerReports } from './store-server-reports.js';
import type { FindHostFailure } from './unreachable-hosts.js';
import { VolumeReports } from './volume-reports.js';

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

export class ProblemFinder {
  readonly #rules: RuleSearch;
  readonly #detectors: Readonly<Record<string, Detector>>;
  readonly #volumeReports: VolumeReports | undefined;
  readonly #storeServers: StoreServerReports;

  constructor(private readonly deps: ProblemFinderDependencies) {
    this.#rules = new RuleSearch(deps.clock);
    this.#storeServers = new StoreServerReports(deps.records);
    this.#detectors = createDetectors(deps, this.#storeServers);
    this.#volumeReports = deps.bus && new VolumeReports(deps.bus, deps.clock);
  }

  /** Throws ServiceUnavailableError if the store is unavailable. */
  async find(query: ProblemQuery): Promise<{ problems: FoundProblem[]; forbidden: string[] }> {
    const { caches, kinds, clock } = this.deps;
    const scope = new ProblemScope(caches, kinds, query);
    const nowMs = clock.now();
    const results = await this.#rules.run(scope, nowMs);
    const claims = this.#volumeReports && (await ClaimSurvey.take(scope, this.#volumeReports));
    const search: Search = { ...results, scope, nowMs, claims, services: new ServiceSurvey(scope, nowMs) };
    const found = [results.reports];
    for (const [subject, detect] of Object.entries(this.#detectors))
      found.push(await detect(search).catch((error: unknown) => reportFailedDetector(subject, error, search)));
    const lasting = found
      .flat()
      .filter(({ finding, owner }) => !finding.mayAwaitTermination || !results.terminating.has(ownerKeyOf(owner)));
    return { problems: groupFindings(claims?.explainFullDisks(lasting) ?? lasting), forbidden: [...scope.forbidden] };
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
}

/**
 * A detector that fails becomes a critical problem itself, because it may hide one. Only administrators see its error,
 * which may quote any object.
 */
async function reportFailedDetector(subject: string, error: unknown, { scope, nowMs }: Search): Promise<Report[]> {
  if (error instanceof StatusError) throw error;
  const detail = (await scope.includes('secrets', undefined)) ? `: ${sentence((error as Error).message)}` : '.';
  const finding: Finding = {
    reason: 'SearchFailed',
    sinceMs: nowMs,
    cause: `The search for ${subject} has failed, so such problems are not listed${detail}`,
    advice: 'This is a defect of Troupe: please report it.',
  };
  return [ofControlPlane(subject.toLowerCase().replaceAll(' ', '-'), finding, 'troupe support-bundle')];
}
