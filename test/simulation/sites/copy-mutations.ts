/** The mutations of the rules for Placements that select sites. The simulation of copies must detect each. */
import type { Mutation } from '../mutations.js';

const SITES = 'features/federation/controller/sites/';
const WORKLOAD = `${SITES}copy-workload.js`;
const QUEUE = `${SITES}deferred-queue.js`;
const RETAIN = 'features/federation/controller/retention/retain-object.js';
const RELEASE = 'features/federation/controller/objects/release-retained.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['an offline site holds up a rollout', `${SITES}site-views.js`, '!site ||', '!site || false &&'],
  [
    'the copy of an offline site is updated',
    WORKLOAD,
    'const targets = members',
    'const targets = members.map((one) => ({ ...one, isActive: true }))',
  ],
  ['the dry run for an offline site changes its copy', WORKLOAD, 'isDryRun: true', 'isDryRun: false'],
  ['the dry run for an offline site halts a rollout', WORKLOAD, '!writer.wasDryRun(site)', 'true'],
  ['a site that returns misses the approved version', WORKLOAD, 'isAbandoned ?', 'true ?'],
  ['an outage counts as a failed rollout', WORKLOAD, 'return leftMs > 0', 'return false'],
  [
    "a copy's pods may run in any site",
    `${SITES}site-copy.js`,
    'spec.template.spec.nodeSelector, ...own',
    'spec.template.spec.nodeSelector',
  ],
  ['an original runs too', 'actors/controllers/namespaces/outside-federation.js', 'this.#originals.get(key)', 'false'],
  ['the first override ignores stages', `${SITES}copy-plan.js`, '!isMarked(', 'false && !isMarked('],
  ['the old version loses its configuration', RETAIN, '.some(hasMovedOn)', '.some(() => false)'],
  ['the old version loses its account', 'admission/plugins/service-account.js', '&& retained;', '&& undefined;'],
  ['a Secret of the current version is retained', RETAIN, '!names(originalId, [workload, patches])', 'true'],
  ['what cannot be retained is deleted', RETAIN, 'throw new ForbiddenError', 'new ForbiddenError'],
  ['an offline site loses its configuration', RELEASE, '|| views.isReferenced(idOf(type, key))', ''],
  ['a retention outlasts a rollback', RELEASE, 'const isRecreated =', 'const isRecreated = false &&'],
  ['an absent site misses a Job', `${SITES}defer-job.js`, 'behind.length === 0', 'true'],
  ['a deferred Job loses its configuration', RETAIN, 'if (copy.deferral)', 'if (false)'],
  ['deferred Jobs run at once', `${SITES}defer-job.js`, 'suspend: true', 'suspend: false'],
  ['a late hook outlives its aborted release', `${SITES}defer-job.js`, '!isAborted ||', 'true ||'],
  ['a late hook uninstalls in a site that returns', QUEUE, 'isFinishedDeleteHook(source)', 'false'],
  ['a release overtakes its hook', QUEUE, 'queue.some(blocks)', 'false'],
  ['a release follows a failed hook', QUEUE, 'isBlocking && hasFailed(copy)', 'isBlocking && false'],
];

export const copyMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `copies: ${name}`,
  module,
  find,
  replace,
}));
