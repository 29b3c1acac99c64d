/** Finds the claims whose file systems are nearly full. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { keyOf } from '../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import type { ClaimUsages } from './claim-usages.js';
import type { Finding } from './finding.js';
import type { ProblemScope } from './problem-scope.js';
import { nodeOf } from './rule-search.js';
import { findFullVolume } from './storage-findings.js';

/** `pods` are those that mount claims. Nodes in sites are not asked, because their traffic is budgeted. */
export async function findFullVolumes(
  scope: ProblemScope,
  claimUsages: ClaimUsages,
  pods: readonly CacheEntry[],
  nowMs: number,
): Promise<[CacheEntry, Finding[]][]> {
  if (pods.length === 0) return [];
  const claims = new Map((await scope.list('persistentvolumeclaims')).map((entry) => [entry.key, entry]));
  const nodes = await scope.load('nodes');
  const asked = [...new Set(pods.map(nodeOf))].filter((name) => !nodes?.get(name)?.labels?.[SITE_LABEL]);
  const usages = await claimUsages.of(asked);
  const found: [CacheEntry, Finding[]][] = [];
  for (const pod of pods) {
    for (const usage of usages.get(nodeOf(pod))?.filter(({ podUid }) => podUid === pod.uid) ?? []) {
      const claim = claims.get(keyOf(pod.namespace, usage.claim));
      if (!claim) continue;
      claims.delete(claim.key);
      found.push([claim, findFullVolume(usage, nowMs)]);
    }
  }
  return found;
}
