/** Each removes one protection against an operator's mistakes. The simulation of mistakes must detect each. */
import type { Mutation } from '../mutations.js';

const HUB = 'features/federation/controller/';
const PLAN = `${HUB}sites/copy-plan.js`;
const COPIES = `${HUB}sites/copy-view.js`;
const WRITES = `${HUB}objects/work-writes.js`;
const METADATA = 'features/federation/admission/placement-metadata.js';
const DELETION = 'features/federation/admission/federated-deletion.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['an original accepts a site label', METADATA, '[SITE_LABEL, COPY_OF_ANNOTATION,', '[COPY_OF_ANNOTATION,'],
  ['hub-only changes on a claim for sites', METADATA, 'if (isCorrection ||', 'if (true ||'],
  ['a misspelled annotation is accepted', METADATA, '!BOOLEANS.includes(value)', 'false'],
  ['a stored site label empties the sites', 'schemas/federation/site-copies.js', 'return type !==', 'return true !=='],
  ['a stored misspelling empties the sites', COPIES, 'COPIED_WORKLOAD_TYPES.includes(type)', 'false'],
  ["a deselected site's StatefulSet is deleted", PLAN, 'copy.hasClaims ?', 'false ?'],
  ["a deselected site's finished Job is deleted", COPIES, 'Boolean(finishOf(object))', 'false'],
  ['a Placement that selects no site empties all', PLAN, 'scope.members.size > 0', 'scope.placements.length > 0'],
  ['a changed label removes at once', `${HUB}removal-pace.js`, 'isDelayed ? STEP_MS', 'false ? STEP_MS'],
  ['removals ignore maxUnavailable', `${HUB}removal-pace.js`, 'names.size < room', 'true'],
  [
    'a claim goes while its copies are in use',
    'actors/controllers/storage/storage-protection-controller.js',
    'one.key',
    'key',
  ],
  ['pods leave the copies of a terminating claim', COPIES, 'isShared: !hasCopies(', 'isShared: !isOriginal('],
  ['a deleted autoscaler resets the replicas', `${HUB}workload-targets.js`, 'wasAutoscaled(work, replicas)', 'false'],
  ["an override's replicas delete claims", `${HUB}objects/renderer.js`, 'variant = retaining(variant)', 'void 0'],
  [
    'whenScaled returns while surplus pods run',
    `${HUB}workload-targets.js`,
    'hasSettled && !isOverridden',
    '!isOverridden',
  ],
  ['an orphaned object is deleted in members', DELETION, 'hasData || works.length > 0 ||', ''],
  ['a deletion overtakes a release', DELETION, 'await findReleased(lookup, kinds, works)', 'undefined'],
  [
    'a released object is taken over again',
    'features/federation/member-agent/work-applier.js',
    'managed.release(manifest, found, spec)',
    '{}',
  ],
  ["hub-only deletes a member's data", WRITES, '&& isIrreplaceable(work)', '&& false'],
  [
    'an adopted object is pruned',
    'features/federation/member-agent/managed-object.js',
    '&& isAdopted(found))',
    '&& false)',
  ],
  ['a custom resource is pruned', WRITES, 'Boolean(isOperated)', 'false'],
  [
    "a fence deletes a StatefulSet's claims",
    'features/federation/member-agent/managed-object.js',
    'if (isStopping &&',
    'if (false &&',
  ],
  [
    'a StatefulSet starts again beside a rejoined member',
    `${HUB}allocation/place-whole.js`,
    '&& selected.has(owner) &&',
    '&& views.member(owner) &&',
  ],
  ["an earlier agent deletes a StatefulSet's claims", WRITES, '|| risksClaims', ''],
  ['a fence misses a rejoined member', `${HUB}workload-reconciler.js`, 'stopWrite(source, name)(client)', '0'],
  ['a withdrawn workload keeps its status', `${HUB}withdrawal.js`, '|| hasOtherWriter', '|| true'],
];

export const mistakeMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `mistakes: ${name}`,
  module,
  find,
  replace,
}));
