import test from 'ava';
import { SiteLink, type SiteLinkDependencies } from '../../../actors/node-links/sites/site-link.js';
import { podRequestOf } from '../../../actors/scheduler/facts/pod-request.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { Node, Pod, Taint } from '../../../schemas/meta/object.js';
import { isTolerated } from '../../../schemas/meta/tolerations.js';
import { RESERVED_TAINT, withReservation } from '../../../schemas/sites/reservation.js';
import { SITE_LABEL, siteSettings } from '../../../schemas/sites/site.js';
import { schemaRevisionOf } from '../../../schemas/custom/schema-revision.js';
import { placementDefinitions } from '../../../schemas/federation/placement-definitions.js';
import { siteDefinition } from '../../../schemas/sites/site-definition.js';

const taint: Taint = { key: RESERVED_TAINT, value: 'shop', effect: 'NoSchedule' };
const other: Taint = { key: 'dedicated', effect: 'NoSchedule' };
const reserved = siteSettings('shop', { reserved: true });
const nodeWith = (...taints: Taint[]) => ({ metadata: { name: 'a' }, spec: { taints } }) as Node;
const isAdmitted = (spec: object) =>
  isTolerated(taint, podRequestOf({ metadata: {}, spec: { containers: [], ...spec } } as unknown as Pod).tolerations);
const anyOf = (...nodeSelectorTerms: object[]) => ({
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
});
const site = (operator: string, ...values: string[]) => ({ matchExpressions: [{ key: SITE_LABEL, operator, values }] });
const node = (operator: string) => ({ matchFields: [{ key: 'metadata.name', operator, values: ['a'] }] });

test('a pod that selects the site or its node is admitted to a reserved site', (t) => {
  t.true(isAdmitted({ nodeSelector: { [SITE_LABEL]: 'shop' }, ...anyOf(node('NotIn')) }));
  t.true(isAdmitted({ nodeSelector: { 'kubernetes.io/hostname': 'a' } }));
  for (const term of [site('In', 'depot', 'shop'), site('Exists'), node('In')]) t.true(isAdmitted(anyOf(term)));
});

test('no other pod is admitted, even after an equal pod has been bound', (t) => {
  isAdmitted({ nodeName: 'a' });
  t.false(isAdmitted({}));
  t.false(isAdmitted(anyOf(site('NotIn', 'shop'))));
  t.false(isAdmitted(anyOf(site('In', 'depot'), node('In'), node('NotIn'))));
});

test('the taint follows the site, and other taints stay', (t) => {
  t.deepEqual(withReservation(nodeWith({ ...taint, value: 'depot' }, other), reserved), nodeWith(other, taint));
  t.deepEqual(withReservation(nodeWith(other, taint), siteSettings('shop')), nodeWith(other));
});

test("a machine's node is created with the taint of its site", async (t) => {
  const sites = { freshSite: async () => reserved };
  const link = new SiteLink({} as ActorContext, { sites } as unknown as SiteLinkDependencies);
  link.readMachineSite = async () => 'shop';
  t.deepEqual((await link.labeled(nodeWith())).spec?.taints, [taint]);
});

test('the schemas of Sites and Placements replace those of a release without reserved and DuplicateAll', (t) => {
  for (const definition of [siteDefinition, placementDefinitions[0]!]) t.true(schemaRevisionOf(definition) > 0);
});
