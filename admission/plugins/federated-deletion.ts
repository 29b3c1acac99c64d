/** Rejects a deletion that would delete in members what the user means to keep, and names the data that others delete. */
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import { ForbiddenError } from '../../schemas/errors.js';
import {
  isFederated,
  isForSites,
  isReleased,
  RELEASE_ANNOTATION,
} from '../../schemas/federation/federated-namespace.js';
import { deletesClaims } from '../../schemas/federation/claim-retention.js';
import { memberOfNamespace } from '../../schemas/federation/cluster-profile.js';
import { CLAIM_TYPE, COPIED_WORKLOAD_TYPES } from '../../schemas/federation/site-copies.js';
import { type Work, WORK_TYPE } from '../../schemas/federation/work.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { copiesOf, isPlaceable } from './placement-metadata.js';

/** Keeps a warning on one line. */
const NAMES_MAX = 10;

async function membersWith(lookup: ObjectLookup, kinds: KindCatalog, { metadata }: KubeObject): Promise<string[]> {
  const works = kinds.byType(WORK_TYPE) ? await lookup.all<Work>(WORK_TYPE) : [];
  return works
    .filter(({ spec }) => spec?.source?.['uid'] === metadata.uid && !spec.tombstone)
    .flatMap((work) => memberOfNamespace(work.metadata.namespace) ?? []);
}

function warnOfData({ warnings, definition, key }: AdmissionRequest, places: string, names: readonly string[]): void {
  const rest = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  const list = names.toSorted().slice(0, NAMES_MAX).join(', ') + rest;
  if (list) warnings.push(`deleting ${definition.kind} ${key} also deletes its claims in these ${places}: ${list}`);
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
    const hasData =
      type === CLAIM_TYPE || deletesClaims(object, 'whenDeleted') || (type === 'namespaces' && isFederated(metadata));
    if (!isOrphaning && !hasData && !isReleased(metadata)) return;
    const home = metadata.namespace ? await lookup.find('namespaces', metadata.namespace) : undefined;
    if (isForSites(home) && hasData && !isOrphaning) {
      const sites = (await copiesOf(lookup, type, object)).flatMap((copy) => copy.metadata.labels?.[SITE_LABEL] ?? []);
      warnOfData(request, 'sites', sites);
    }
    if (metadata.namespace && !isFederated(home)) return;
    const members = await membersWith(lookup, kinds, object);
    const forbid = (why: string) => new ForbiddenError({ group, resource: plural, name: metadata.name }, why);
    if (isReleased(metadata)) {
      if (members.length > 0) throw forbid('its release has not been recorded for all members yet; try again');
    } else if (!isOrphaning) warnOfData(request, 'members', members);
    else if (hasData || members.length > 0 || COPIED_WORKLOAD_TYPES.includes(type))
      throw forbid(
        `--cascade=orphan does not reach the members; first annotate each object that they should keep with ${RELEASE_ANNOTATION}=true`,
      );
  },
});
