/** Joins what nodes report about their built-in volumes with the claims that one search may read. */
import {
  type BuiltInClaim,
  findBuiltInClaims,
  type NodeVolumes,
} from '../../../runtime/services/query-volume-usage.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { undeletedName } from '../../../schemas/messages/deleted-volumes.js';
import type { PersistentVolumeClaim, Pod } from '../../../schemas/meta/object.js';
import type { ProblemObject } from '../../../schemas/problems/problem.js';
import { conditionWith, type Finding } from './finding.js';
import type { Report } from './group-findings.js';
import { nameLargestClaims } from './largest-claims.js';
import type { ProblemScope } from './problem-scope.js';
import { findLostClaim, findOverRequest, findTooLarge, type MeasuredClaim } from './size-findings.js';
import type { VolumeReports } from './volume-reports.js';

const CLAIMS = 'persistentvolumeclaims';

function reportOf(namespace: string | undefined, name: string, finding: Finding): Report {
  const object: ProblemObject = { kind: 'PersistentVolumeClaim', namespace, name };
  return { finding, object, owner: object, event: undefined, command: finding.command! };
}

export class ClaimSurvey {
  /** By the claim's key. */
  readonly #measured = new Map<string, MeasuredClaim>();

  private constructor(
    private readonly scope: ProblemScope,
    private readonly nodes: readonly CacheEntry[],
    private readonly answers: ReadonlyMap<string, NodeVolumes>,
    claims: readonly BuiltInClaim[],
  ) {
    for (const { entry, volume, node } of claims) {
      const { sizes, spare } = answers.get(node) ?? {};
      const used = sizes?.get(volume)?.used;
      if (used) this.#measured.set(entry.key, { claim: entry.object as PersistentVolumeClaim, node, used, spare });
    }
  }

  /** Undefined for a user who may list no claims. */
  static async take(scope: ProblemScope, reports: VolumeReports): Promise<ClaimSurvey | undefined> {
    const listed = await scope.list(CLAIMS);
    const [volumes, nodes] = [await scope.load('persistentvolumes'), (await scope.load('nodes'))?.list()];
    if (!volumes || !nodes || scope.forbidden.has(CLAIMS)) return undefined;
    const claims = findBuiltInClaims(listed, volumes);
    const answers = await reports.of(nodes, new Set(claims.map(({ node }) => node)), volumes.revision);
    return new ClaimSurvey(scope, nodes, answers, claims);
  }

  /** `pods` are the running pods that have claims. */
  findOversized(pods: readonly CacheEntry[], nowMs: number): Report[] {
    const partners = new Map<string, Set<string>>();
    const ephemeral = new Set<string>();
    for (const pod of this.#measured.size > 0 ? pods : []) {
      const mounted = claimsOf(pod.object as Pod);
      const lasting = mounted.filter(({ isEphemeral }) => !isEphemeral).map(({ key }) => key);
      for (const { key, isEphemeral } of mounted) if (isEphemeral) ephemeral.add(key);
      for (const key of lasting) partners.set(key, new Set([...(partners.get(key) ?? []), ...lasting]));
    }
    return [...this.#measured].flatMap(([key, own]) => {
      const others = [...(partners.get(key) ?? [])].flatMap((one) => (one !== key && this.#measured.get(one)) || []);
      const findings = [
        ...findOverRequest(own, nowMs),
        ...(ephemeral.has(key) ? [] : findTooLarge(own, others, nowMs)),
      ];
      return findings.map((finding) => reportOf(own.claim.metadata.namespace, own.claim.metadata.name, finding));
    });
  }

  /** Deleting the namespace gives up its claims, and a later namespace of that name must not learn of them. */
  async findLost(nowMs: number): Promise<Report[]> {
    const reports: Report[] = [];
    for (const [node, { lost: items }] of this.answers) {
      for (const lost of items) {
        if (!(await this.scope.includes(CLAIMS, lost.namespace))) continue;
        const namespace = (await this.scope.lookup('namespaces', lost.namespace))?.metadata;
        if (!namespace || namespace.uid !== lost.namespaceUid || namespace.deletionTimestamp) continue;
        if (await this.scope.lookup('persistentvolumes', undeletedName(lost.volume))) continue;
        reports.push(reportOf(lost.namespace, lost.claim, findLostClaim(lost, node, nowMs)));
      }
    }
    return reports;
  }

  explainFullDisks(reports: readonly Report[]): Report[] {
    const claims = [...this.#measured.values()];
    const used = new Set(claims.map(({ node }) => node));
    const pressed = this.nodes.filter(
      (node) => used.has(node.name) && conditionWith(node.object, 'DiskPressure', 'True'),
    );
    const names = new Set(pressed.map(({ name }) => name));
    return reports.map((report) => nameLargestClaims(report, claims, names));
  }
}
