/** Generates Deployments and patches for them, with all strategic merge patch directives in all combinations. */
import { StatusError } from '../../../../../schemas/errors.js';
import { applyPatch } from '../../../../../schemas/patch/apply-patch.js';
import { type Mechanism, oneOf, orRefusal, type Pick, picksFor, someOf, sortedJson } from '../mechanism.js';

type Json = Record<string, unknown>;

export interface PatchCase {
  readonly type: 'strategic' | 'merge' | 'json';
  readonly object: Json;
  readonly patch: unknown;
}

/** Generates a value for an object or for a patch. */
type Make = (pick: Pick, isPatch: boolean) => unknown;

const one =
  (...choices: readonly unknown[]): Make =>
  (pick) =>
    oneOf(pick, choices);

/** Each field may be missing. In a patch it may also be null, and the object may be replaced. */
const fields =
  (some: Readonly<Record<string, Make>>): Make =>
  (pick, isPatch) => {
    const object: Json =
      isPatch && pick(40) === 0 ? { $patch: oneOf(pick, ['replace', 'replace', 'delete', 'delete', 'x']) } : {};
    for (const [name, make] of Object.entries(some)) {
      if (pick(2) === 0) object[name] = isPatch && pick(7) === 0 ? null : make(pick, isPatch);
    }
    return object;
  };

const ITEM_DIRECTIVES: readonly Json[] = [
  {},
  {},
  {},
  {},
  {},
  { $patch: 'delete' },
  { $patch: 'delete' },
  { $patch: 'replace' },
];

/**
 * Generates items whose keys are nearly always distinct. Those in a patch may have a `delete` or `replace` directive.
 */
const items =
  (key: string, keys: readonly unknown[], item: Make): Make =>
  (pick, isPatch) =>
    someOf(pick, keys).map((value) => ({
      ...(item(pick, isPatch) as Json),
      ...(isPatch ? oneOf(pick, ITEM_DIRECTIVES) : {}),
      ...(pick(150) === 0 ? {} : { [key]: pick(80) === 0 ? keys[0] : value }),
    }));

/** A patch may specify the order of a list's items, including items that it does not change. */
const ordered =
  (name: string, key: string | undefined, keys: readonly unknown[], make: Make): Make =>
  (pick, isPatch) => {
    const given = make(pick, isPatch) as Json;
    if (!isPatch || pick(2) === 0) return given;
    const list = (given[name] ?? []) as Json[];
    const own = list.filter((item) => item['$patch'] !== 'delete').map((item) => (key ? (item[key] ?? '') : item));
    const all = [...own, ...someOf(pick, keys).filter((value) => !own.includes(value as never))];
    if (pick(40) === 0) all.reverse();
    return { ...given, [`$setElementOrder/${name}`]: key ? all.map((value) => ({ [key]: value })) : all };
  };

const retaining =
  (make: Make): Make =>
  (pick, isPatch) => {
    const given = make(pick, isPatch) as Json;
    if (!isPatch || pick(2) === 0) return given;
    return { ...given, $retainKeys: Object.keys(given).slice(pick(40) === 0 ? 1 : 0) };
  };

/** Never deletes a value that the patch adds, because Go applies the two in random order. */
const without =
  (name: string, values: readonly unknown[], make: Make): Make =>
  (pick, isPatch) => {
    const given = make(pick, isPatch) as Json;
    const added = (given[name] ?? []) as unknown[];
    const others = values.filter((value) => !added.includes(value));
    return isPatch && pick(5) === 0 ? { ...given, [`$deleteFromPrimitiveList/${name}`]: someOf(pick, others) } : given;
  };

const text = one('a', 'b');
const labels = fields({ app: text, tier: text });
const CONTAINERS = ['web', 'side', 'log', 'new'];
const VARIABLES = ['A', 'B', 'C'];
const FINALIZERS = ['x.io/a', 'x.io/b', 'x.io/c'];

const container = fields({
  image: text,
  command: one([], ['a'], ['b', 'c']),
  env: items('name', VARIABLES, fields({ value: text })),
  ports: items('containerPort', [80, 443, 8080], fields({ protocol: one('TCP', 'UDP') })),
  volumeMounts: items('mountPath', ['/a', '/b'], fields({ name: text })),
  resources: fields({ limits: fields({ cpu: one('1', 2) }) }),
});
const pod = fields({
  containers: items('name', CONTAINERS, ordered('env', 'name', VARIABLES, container)),
  volumes: items('name', VARIABLES, retaining(fields({ emptyDir: one({}), configMap: fields({ name: text }) }))),
  nodeSelector: labels,
  imagePullSecrets: items('name', VARIABLES, one({})),
  tolerations: one([{ key: 'a' }], [{ key: 'b' }]),
});
const metadata = fields({
  labels,
  annotations: labels,
  finalizers: (pick) => someOf(pick, FINALIZERS),
  ownerReferences: items('uid', ['1', '2'], fields({ name: text })),
});
const spec = fields({
  replicas: one(0, 1, 2),
  strategy: retaining(fields({ type: text, rollingUpdate: one({ maxSurge: 1 }) })),
  template: fields({ metadata, spec: ordered('containers', 'name', CONTAINERS, pod) }),
});
const whole = (pick: Pick, isPatch: boolean) => ({
  metadata: without(
    'finalizers',
    FINALIZERS,
    ordered('finalizers', undefined, FINALIZERS, metadata),
  )(pick, isPatch) as Json,
  spec: spec(pick, isPatch) as Json,
});

const PLACES = [
  '/metadata/labels',
  '/metadata/labels/app',
  '/metadata/finalizers/0',
  '/metadata/finalizers/-',
  '/metadata/finalizers/-1',
  '/metadata/finalizers',
  '/spec',
  '/spec/new',
  '/spec/replicas',
  '/spec/template/spec/containers',
  '/spec/template/spec/containers/1',
  '/spec/template/spec/containers/0/image',
  '/spec/template/spec/nodeSelector/a~1b',
];
const OPERATIONS = ['add', 'add', 'replace', 'replace', 'remove', 'move', 'copy', 'test'];

function operation(pick: Pick, object: Json): Json {
  const [op, path, from] = [oneOf(pick, OPERATIONS), oneOf(pick, PLACES), oneOf(pick, PLACES)];
  if (op === 'remove') return { op, path };
  if (op === 'move' || op === 'copy') return { op, from, path };
  const spec = object['spec'] as Json;
  const value = oneOf<unknown>(pick, [1, 'a', null, { app: 'a' }, ['a'], spec['replicas'] ?? null, spec]);
  return { op, path, value };
}

/** The Deployment has a name, which the patch does not change. */
export function generatedPatch(number: number): PatchCase {
  const pick = picksFor(number, 'patches');
  const type = oneOf(pick, ['strategic', 'strategic', 'strategic', 'merge', 'json'] as const);
  const { metadata: given, ...rest } = whole(pick, false);
  const object = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { ...given, name: 'x' }, ...rest };
  if (type !== 'json') return { type, object, patch: whole(pick, true) };
  return { type, object, patch: Array.from({ length: 1 + pick(2) }, () => operation(pick, object)) };
}

const isStatus = (error: unknown): error is StatusError => error instanceof StatusError;

export const patches: Mechanism<PatchCase> = {
  name: 'patches',
  cases: 20_000,
  ask: generatedPatch,
  answer: ({ type, object, patch }) =>
    orRefusal(
      () => sortedJson(applyPatch({ schema: 'io.k8s.api.apps.v1.Deployment' }, type, object as never, patch)),
      isStatus,
      'refused',
    ),
};
