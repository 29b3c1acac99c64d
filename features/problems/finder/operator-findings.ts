/** Finds the objects for which an SDK operator keeps failing. They may be of any kind, so Events lead to them. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { type Event, keyOf } from '../../../schemas/meta/object.js';
import { EXTENSION_NAMESPACE } from '../../../schemas/extension-names.js';
import { operatorReasons } from '../../../schemas/problems/operator-events.js';
import { type Finding, SECOND, sentence, timeOr } from './finding.js';
import type { ProblemScope } from './problem-scope.js';

const REASONS: readonly string[] = Object.values(operatorReasons);
const LEASES = 'leases.coordination.k8s.io';

const isRecovery = ({ reason }: Event): boolean => reason === operatorReasons.recovered;
/** Times are whole seconds, and a recovery may follow a failure within one. */
const orderOf = (event: Event): number => timeOr(event, event.lastTimestamp) + (isRecovery(event) ? SECOND / 2 : 0);

export async function findFailingOperators(
  scope: ProblemScope,
  kinds: Pick<KindCatalog, 'byGroupAndKind'>,
): Promise<[CacheEntry, Finding][]> {
  // A cluster without operators need not load its Events.
  if (!(await scope.lookup('namespaces', keyOf(undefined, EXTENSION_NAMESPACE)))) return [];
  const events = (await scope.list('events'))
    .filter(({ fields }) => REASONS.includes(fields?.['reason'] ?? ''))
    .map(({ object }) => object as Event)
    .sort((a, b) => orderOf(a) - orderOf(b));
  const latest = new Map(events.map((event) => [`${event.involvedObject?.uid}/${event.source?.component}`, event]));
  const found: [CacheEntry, Finding][] = [];
  for (const event of latest.values()) {
    if (isRecovery(event) || (event.count ?? 1) < 2) continue;
    const operator = event.source?.component ?? '';
    const lease = await scope.lookup(LEASES, keyOf(EXTENSION_NAMESPACE, operator));
    // A restarted operator reports no recovery from its predecessor's failures, but reports its own.
    if (!lease || timeOr(lease, lease['spec']?.acquireTime) > orderOf(event)) continue;
    const { apiVersion = '', kind = '', namespace, name = '', uid } = event.involvedObject ?? {};
    const type = kinds.byGroupAndKind(apiVersion.split('/').at(-2) ?? '', kind)?.type;
    if (!type || event.metadata.namespace !== (namespace ?? 'default')) continue;
    const entry = (await scope.includes(type, namespace)) && (await scope.load(type))?.get(keyOf(namespace, name));
    if (!entry || entry.uid !== uid) continue;
    const step = event.reason === operatorReasons.finalize ? 'finalize' : 'reconcile';
    const cause = `The operator ${operator} keeps failing to ${step} it: ${sentence(event.message)}`;
    const advice = "Correct the object, or what the error names. The operator's log has the details, and it retries.";
    found.push([entry, { reason: 'OperatorFailing', sinceMs: timeOr(event, event.firstTimestamp), cause, advice }]);
  }
  return found;
}
