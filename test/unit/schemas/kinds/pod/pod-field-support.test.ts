import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import {
  podAnnotationSupport,
  podFieldSupport,
  type TypeSupport,
} from '../../../../../schemas/kinds/pod/pod-field-support.js';
import { findUnsupportedFields } from '../../../../../schemas/kinds/pod/pod-unsupported-fields.js';
import { typeNamed } from '../../../../../schemas/openapi/table.js';
import { root } from '../../../../harness/source-rules.js';
import { aContainer, aDefaultedPod } from './a-pod.js';

const table: Readonly<Record<string, TypeSupport>> = podFieldSupport;
const appliedOf = (type: string): string[] => table[type]?.applied.split(/\s+/).filter(Boolean) ?? [];

/** This template becomes a separate object, which is validated like any other claim. */
const OWN_OBJECT = 'io.k8s.api.core.v1.PersistentVolumeClaimTemplate';

interface Occurrence {
  readonly type: string;
  readonly fields: readonly string[];
  readonly path: string;
  /** Returns a pod with the given value at this path. */
  readonly wrap: (value: object) => object;
}

/** Yields every occurrence of a type in the PodSpec schema, descending only into applied fields. */
function* walk(schema: string, path: string, wrap: Occurrence['wrap']): Generator<Occurrence> {
  const type = schema.split('.').at(-1)!;
  const { fields } = typeNamed(schema)!;
  yield { type, fields: Object.keys(fields).filter((name) => !fields[name]!.alpha), path, wrap };
  for (const [name, { ref, shape }] of Object.entries(fields)) {
    if (!ref || ref === OWN_OBJECT || !appliedOf(type).includes(name)) continue;
    const isList = shape === 'list';
    yield* walk(ref, `${path}.${name}${isList ? '[0]' : ''}`, (value) => wrap({ [name]: isList ? [value] : value }));
  }
}

const occurrences = [...walk('io.k8s.api.core.v1.PodSpec', 'spec', (spec) => ({ spec }))];

test('every field in the schema of PodSpec is classified exactly once, and nothing else is', (t) => {
  for (const { type, fields } of occurrences)
    t.deepEqual([...appliedOf(type), ...Object.keys(table[type]?.limited ?? {})].sort(), fields.toSorted(), type);
  t.deepEqual(Object.keys(table).sort(), [...new Set(occurrences.map(({ type }) => type))].sort());
});

/** Values that trigger the limitations that apply only to some values. */
const VALUES: Readonly<Record<string, unknown>> = {
  seLinuxChangePolicy: 'MountOption',
  medium: 'Tape',
};

test('every limitation is found wherever the schema allows its field', (t) => {
  for (const { type, path, wrap } of occurrences)
    for (const field of Object.keys(table[type]?.limited ?? {})) {
      const found = findUnsupportedFields(wrap({ [field]: VALUES[field] ?? { name: 'x' } }));
      t.deepEqual(
        found.map((one) => one.path),
        [`${path}.${field}`],
      );
    }
});

test('supported values and empty settings are not reported', (t) => {
  const resources = { limits: { cpu: '1' }, claims: [] };
  const pod = aDefaultedPod({
    hostUsers: true,
    os: { name: 'linux' },
    securityContext: { supplementalGroupsPolicy: 'Merge', seLinuxOptions: {}, windowsOptions: { hostProcess: false } },
    containers: [aContainer({ resources, securityContext: { seLinuxOptions: null } })],
    volumes: [{ name: 'a', emptyDir: { medium: 'Memory' } }, { name: 'b' }],
  });
  t.deepEqual(findUnsupportedFields(pod), []);
});

test('the manual names every limited field and annotation', (t) => {
  const page = readFileSync(join(root, 'docs/reference/differences-from-kubernetes.md'), 'utf8');
  const fields = Object.values(table).flatMap(({ limited = {} }) => Object.keys(limited));
  for (const name of [...fields, ...Object.keys(podAnnotationSupport)])
    t.regex(page, new RegExp(`[\`.]${name}(?:NAME)?\``), name);
});
