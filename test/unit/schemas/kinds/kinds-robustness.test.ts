import test from 'ava';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { storedKinds } from '../../../../schemas/kind-registry.js';
import { apiVersionOf } from '../../../../schemas/meta/group-version.js';
import { type FieldShape, typeNamed } from '../../../../schemas/openapi/table.js';
import { copyOf } from './pod/a-pod.js';

const SAMPLES: Readonly<Record<string, unknown>> = {
  boolean: true,
  int32: 1,
  int64: 1,
  double: 1,
  quantity: '1',
  intOrString: 1,
  time: '2026-01-01T00:00:00Z',
  microTime: '2026-01-01T00:00:00.000000Z',
  byte: 'eA==',
  any: { a: 1 },
};
const DEPTH_MAX = 8;
/** Skips pods and kinds with a pod template, which have their own tests. */
const PATHS_MAX = 400;

function sampleOf({ shape, type, ref, enum: values }: FieldShape, depth: number): unknown {
  const one = ref ? sampleObject(ref, depth + 1) : (values?.[0] ?? SAMPLES[type ?? 'any'] ?? 'x');
  if (shape === 'list') return [one, one];
  if (shape === 'map') return { x: one };
  return shape === 'mapOfLists' ? { x: [one] } : one;
}

/** An object with a sample value in every field. */
function sampleObject(schema: string, depth = 0): Record<string, unknown> {
  const fields = depth > DEPTH_MAX ? {} : (typeNamed(schema)?.fields ?? {});
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, sampleOf(field, depth)]));
}

function countPaths(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce((count: number, child) => count + 1 + countPaths(child), 0);
}

function pathsOf(value: unknown, path: readonly string[] = []): (readonly string[])[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) => [...pathsOf(child, [...path, key]), [...path, key]]);
}

function without(object: any, path: readonly string[]): any {
  const copy = copyOf(object);
  const holder = path.slice(0, -1).reduce((at, key) => at[key], copy);
  if (Array.isArray(holder)) holder.splice(Number(path.at(-1)), 1);
  else delete holder[path.at(-1) as string];
  return copy;
}

const metadata = { name: 'x', namespace: 'default', uid: 'u', creationTimestamp: '2026-01-01T00:00:00Z' };
const context = { nowMs: 0, uuid: () => '' };

function judge(kind: KindDefinition, object: any, previous: any): void {
  const created = copyOf(object);
  kind.prepareForCreate?.(created, context);
  kind.applyDefaults(created);
  kind.validate(created);
  kind.validateCreate?.(created);
  kind.warningsOf?.(created);
  kind.cells(created, 0);
  for (const field of Object.values(kind.selectableFields)) field(created);
  const updated = copyOf(object);
  kind.prepareForUpdate?.(updated, previous, context);
  kind.applyDefaults(updated);
  kind.validateUpdate?.(updated, previous);
  const told = copyOf(object);
  kind.prepareForStatusUpdate?.(told, previous, context);
  kind.applyDefaults(told);
  kind.validateStatusUpdate?.(told, previous);
  kind.cells(told, 0);
}

function failureOf(kind: KindDefinition, object: any, previous: any): string | undefined {
  try {
    judge(kind, object, previous);
    return undefined;
  } catch (error) {
    return String((error as Error).stack?.split('\n').slice(0, 2).join(''));
  }
}

test('no kind throws during defaulting, validation or printing when any one field is missing', (t) => {
  let judged = 0;
  const failures: string[] = [];
  for (const kind of storedKinds.filter(({ custom }) => !custom)) {
    const full = { ...sampleObject(kind.schema), apiVersion: apiVersionOf(kind), kind: kind.kind, metadata };
    const { metadata: _metadata, ...rest } = full;
    if (countPaths(rest) > PATHS_MAX) continue;
    const previous = copyOf(full);
    kind.applyDefaults(previous);
    for (const path of pathsOf(rest)) {
      const failure = failureOf(kind, without(full, path), previous);
      if (failure) failures.push(`${kind.kind} without ${path.join('.')}: ${failure}`);
    }
    judged++;
  }
  t.deepEqual(failures, []);
  t.true(judged > 10, `${judged} kinds`);
});
