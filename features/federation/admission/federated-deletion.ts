/** Rejects a deletion that would delete in members what the user means to keep, and names the data that others delete. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../../runtime/writes/object-lookup.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import {
  isFederated,
  isForSites,
  isReleased,
  RELEASE_ANNOTATION,
} from '../../../schemas/federation/federated-namespace.js';
import { deletesClaims, hasClaimTemplates } from '../../../schemas/federation/claim-retention.js';
import { memberOfNamespace } from '../../../schemas/federation/cluster-profile.js';
import { COPIED_WORKLOAD_TYPES } from '../../../schemas/federation/site-copies.js';
import { type Manifest, type Work, WORK_TYPE, type WorkSpec } from '../../../schemas/federation/work.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { copiesOf, isPlaceable } from './placement-metadata.js';
import { CRD_TYPE } from '../../../schemas/custom/definition.js';

/** Keeps a warning on one line. */
const NAMES_MAX = 10;

/** The Works of an object, or of all that is deleted with a namespace or a CRD. Tombstones do not count. */
async function worksOf(lookup: ObjectLookup, type: string, { metadata }: KubeObject): Promise<Work[]> {
  const isAffected = ({ source = {} }: WorkSpec): boolean =>
    source['uid'] === metadata.uid ||
    (type === 'namespaces' && String(source['key']).startsWith(`${metadata.name}/`)) ||
    (type === CRD_TYPE && source['type'] === metadata.name);
  return (await lookup.allFresh<Work>(WORK_TYPE)).filter(({ spec }) => spec && !spec.tombstone && isAffected(spec));
}

/** Finds a released object that still has one of these Works. The hub would take its disappearance for a deletion. */
async function findReleased(
  lookup: ObjectLookup,
  kinds: KindCatalog,
  works: readonly Work[],
): Promise<KubeObject | undefined> {
  const uids = new Set(works.map(({ spec }) => spec.source!['uid']));
  for (const type of new Set(works.map(({ spec }) => String(spec.source!['type'])))) {
    const objects = kinds.byType(type) ? await lookup.allFresh(type) : [];
    const released = objects.find(({ metadata }) => uids.has(metadata.uid) && isReleased(metadata));
    if (released) return released;
  }
  return undefined;
}

const holdsData = (object: Manifest): boolean =>
  object.kind === 'PersistentVolumeClaim' || deletesClaims(object, 'whenDeleted');

function membersWith(works: readonly Work[], matches: (object: Manifest) => boolean): string[] {
  const holding = works.filter(({ spec }) => spec.workload.manifests.some(matches));
  return [...new Set(holding.flatMap(({ metadata }) => memberOfNamespace(metadata.namespace) ?? []))];
}

function listOf(names: readonly string[]): string {
  const rest = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return names.toSorted().slice(0, NAMES_MAX).join(', ') + rest;
}

function warnOfData({ warnings, definition, key }: AdmissionRequest, places: string, names: readonly string[]): void {
  const list = listOf(names);
  if (list) warnings.push(`deleting ${definition.kind} ${key} also deletes its claims in these ${places}: ${list}`);
}

/** The hub does not know which claims deleted StatefulSets have left, so it names the other members too. */
function warnOfNamespace(request: AdmissionRequest, works: readonly Work[]): void {
  const holders = membersWith(works, (object) => holdsData(object) || hasClaimTemplates(object));
  warnOfData(request, 'members', holders);
  const others = listOf(
    membersWith(works, ({ kind }) => kind === 'Namespace').filter((name) => !holders.includes(name)),
  );
  if (others)
    request.warnings.push(
      `deleting Namespace ${request.key} also deletes any claims that deleted StatefulSets left in these members: ${others}`,
    );
}

function warnOfObject(request: AdmissionRequest, works: readonly Work[]): void {
  warnOfData(request, 'members', membersWith(works, holdsData));
  const keepers = listOf(membersWith(works, (object) => hasClaimTemplates(object) && !holdsData(object)));
  if (keepers)
    request.warnings.push(
      `the claims of StatefulSet ${request.key} stay in these members, and the hub does not list them: ${keepers}; to delete them, apply it with persistentVolumeClaimRetentionPolicy.whenDeleted=Delete, wait for its pods, and delete it`,
    );
}

export const federatedDeletion = (lookup: ObjectLookup, kinds: KindCatalog): AdmissionPlugin => ({
  name: 'FederatedDeletion',
  isFor: (originator) => originator.class === 'user',
  handles: ({ definition, operation }) => operation === 'DELETE' && isPlaceable(definition),
  async check(request) {
    const { definition, oldObject: object, options } = request;
    if (!object) return;
    const [{ type, group, plural }, { metadata }] = [definition, object];
    const isOrphaning = options.propagationPolicy === 'Orphan';
    const hasData = holdsData(object) || (type === 'namespaces' && isFederated(metadata));
    const concernsData = hasData || hasClaimTemplates(object) || type === CRD_TYPE;
    if (!isOrphaning && !concernsData && !isReleased(metadata)) return;
    const home = metadata.namespace ? await lookup.find('namespaces', metadata.namespace) : undefined;
    if (isForSites(home) && hasData && !isOrphaning) {
      const sites = (await copiesOf(lookup, type, object)).flatMap((copy) => copy.metadata.labels?.[SITE_LABEL] ?? []);
      warnOfData(request, 'sites', sites);
    }
    if (metadata.namespace && !isFederated(home)) return;
    const works = kinds.byType(WORK_TYPE) ? await worksOf(lookup, type, object) : [];
    const forbid = (why: string) => new ForbiddenError({ group, resource: plural, name: metadata.name }, why);
    const released = await findReleased(lookup, kinds, works);
    if (released)
      throw forbid(
        `the release of ${released.kind} ${released.metadata.name} has not been recorded for all members yet; try again`,
      );
    if (isReleased(metadata)) return;
    if (!isOrphaning && type === 'namespaces') warnOfNamespace(request, works);
    else if (!isOrphaning) warnOfObject(request, works);
    else if (hasData || works.length > 0 || COPIED_WORKLOAD_TYPES.includes(type))
      throw forbid(
        `--cascade=orphan does not reach the members; first annotate each object that they should keep with ${RELEASE_ANNOTATION}=true`,
      );
  },
});
