/** Generates the plan of a seed: what users do, and the faults that accompany it. */
import type { Admission } from '../../../sdk/definitions/admission.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import type { Kind, Manifest } from '../../../sdk/definitions/kind.js';
import type { Operator } from '../../../sdk/definitions/operator.js';
import { isResource } from '../../../sdk/manifests/names.js';
import { SeededRandom } from '../../world/seeded-random.js';
import { SetupError } from '../findings/finding.js';
import { generateValue } from './generate-value.js';
import { type Action, type CallFault, DAY_MS, type Fault, HOUR_MS, MINUTE_MS, type Plan, type Step } from './plan.js';

const STEPS_MIN = 5;
const STEPS_MAX = 9;
const CALL_FAULTS: readonly CallFault['type'][] = [
  ...(['crash-before', 'crash-after', 'crash-after', 'fail'] as const),
  ...(['lose-response', 'lose-response', 'lose-response', 'pause', 'pause'] as const),
];

/** Throws SetupError if the extension's definition does not say which objects to test with. */
export function generatePlan(extension: Extension, seed: number): Plan {
  const random = new SeededRandom(seed, 'plan');
  const nextAction = actionsFor(extension, random);
  const steps = Array.from({ length: random.between(STEPS_MIN, STEPS_MAX) }, (_, index): Step => {
    const action = index > 1 && random.chance(0.1) ? skipTime(random) : nextAction();
    const gapMs = random.pick([0, 5, 20, 1_000, undefined, undefined, undefined]);
    return { fault: random.chance(0.6) ? generateFault(action, random) : undefined, action, gapMs };
  });
  const ending: Step[] = [{ action: { type: 'restart' } }];
  if (random.chance(0.5)) ending.push({ action: { type: 'skip-time', ms: 30 * DAY_MS } });
  const action = { type: 'delete-all' } as const;
  if (extension.type === 'operator') ending.push({ fault: generateFault(action, random), action });
  return [...steps, ...ending];
}

const skipTime = (random: SeededRandom): Action => ({
  type: 'skip-time',
  ms: random.pick([10 * MINUTE_MS, HOUR_MS, DAY_MS]),
});

function generateFault(action: Action, random: SeededRandom): Fault {
  // A reconcile makes few calls, so a later one would rarely be reached.
  const at = random.pick([1, 1, 1, 2, 2, 3, 4]);
  // A former leader does the most harm to an object that was replaced while it was paused.
  if (action.type === 'recreate' && random.chance(0.5)) return { type: 'pause', at };
  const dice = random.next();
  if (dice < 0.03) return { type: 'restart-api', at };
  if (dice < 0.1) return { type: 'down' };
  if (dice < 0.2) return { type: 'break-watches' };
  if (dice < 0.4) return { type: 'delay-watch', pick: random.between(0, 999), ms: random.pick([2_000, 10_000]) };
  return { type: random.pick(CALL_FAULTS), at };
}

function actionsFor(extension: Extension, random: SeededRandom): () => Action {
  if (extension.type === 'operator') return operatorActions(extension, random);
  if (extension.type === 'admission') return admissionActions(extension, random);
  const types = ['relabel-node', ...(extension.test?.objects?.length ? (['replace-input'] as const) : [])] as const;
  return () => ({ type: random.pick(types), pick: random.between(0, 999) });
}

function operatorActions({ kind, test = {}, owns = [], namespaces }: Operator, random: SeededRandom): () => Action {
  const samples = (test.samples ?? []) as readonly Partial<Manifest>[];
  // The same name in two namespaces exposes names that should include the namespace. `test.objects` exist in only one.
  const [home = 'default', other = home] = namespaces ?? (test.objects?.length ? [] : ['default', 'team']);
  const hasTwin = kind.namespaced && other !== home;
  const places = [
    { namespace: home, name: 'alpha' },
    { namespace: home, name: 'beta' },
    hasTwin ? { namespace: other, name: 'alpha' } : { namespace: home, name: 'gamma' },
  ];
  const objectAt = (place: (typeof places)[number]) =>
    manifestOf(kind, place, samples.length > 0 ? random.pick(samples) : generateFields(kind, random, 'test.samples'));
  const types = [
    ...(['create', 'create', 'edit', 'edit', 'delete', 'recreate', 'recreate'] as const),
    ...(owns.length > 0 ? (['delete-child', 'edit-child'] as const) : []),
    ...(test.objects?.length ? (['replace-input'] as const) : []),
  ];
  const existing = new Set<(typeof places)[number]>();
  return () => {
    const free = places.filter((place) => !existing.has(place));
    const type = existing.size === 0 ? 'create' : random.pick(types.filter((it) => it !== 'create' || free.length > 0));
    if (type === 'delete-child' || type === 'edit-child' || type === 'replace-input')
      return { type, pick: random.between(0, 999) };
    const place = random.pick(type === 'create' ? free : [...existing]);
    existing.add(place);
    if (type !== 'delete') return { type, object: objectAt(place) };
    existing.delete(place);
    return { type, object: objectAt(place), isForeground: random.chance(0.25) };
  };
}

function admissionActions({ kind, test = {}, namespaces }: Admission, random: SeededRandom): () => Action {
  const namespace = namespaces?.[0] ?? 'default';
  const cases = [
    ...(test.accepts ?? []).map((object) => ({ object, expected: 'admitted' as const })),
    ...(test.rejects ?? []).map((object) => ({ object, expected: 'rejected' as const })),
  ];
  return () => {
    const { object, expected } =
      cases.length > 0
        ? random.pick(cases)
        : { object: generateFields(kind, random, 'test.accepts or test.rejects'), expected: undefined };
    const place = { namespace: object.metadata?.namespace ?? namespace, name: object.metadata?.name ?? 'alpha' };
    return { type: 'submit', object: manifestOf(kind, place, object), expected };
  };
}

function generateFields(kind: Kind, random: SeededRandom, setting: string): Partial<Manifest> & { spec: unknown } {
  if (!isResource(kind)) throw new SetupError(`cannot generate ${kind.kind} objects: add ${setting} to the definition`);
  return { spec: generateValue(kind.definition.spec.openApi, random) };
}

function manifestOf(
  { apiVersion, kind, namespaced }: Kind,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  fields: Partial<Manifest>,
): Manifest {
  const metadata = { ...fields.metadata, name, namespace: namespaced ? namespace : undefined };
  return { ...fields, apiVersion, kind, metadata };
}
