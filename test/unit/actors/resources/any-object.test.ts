import test from 'ava';
import { newObject } from '../../../../actors/resources/creation.js';
import { applyReplace } from '../../../../actors/resources/update.js';
import { StatusError } from '../../../../schemas/errors.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { hiddenKinds, storedKinds } from '../../../../schemas/kind-registry.js';
import { apiVersionOf } from '../../../../schemas/meta/group-version.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { normalizeObject } from '../../../../schemas/openapi/structural.js';
import { anyFields, seededPick } from '../../../harness/fixtures/any-fields.js';
import { fc } from '../../../harness/fast-check.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';

const rules = { nowMs: 0, uuid: () => 'u' };
function decoded(kind: KindDefinition, fields: object, name = 'x'): KubeObject {
  const head = { apiVersion: apiVersionOf(kind), kind: kind.kind };
  const metadata = { name, uid: 'u', ...(kind.namespaced ? { namespace: 'default' } : {}) };
  return normalizeObject({ ...fields, ...head, metadata }, kind.schema, 'Ignore').object as KubeObject;
}

/** Returns undefined if the object is rejected with a StatusError. Any other error is a bug. */
function unlessRefused(object: KubeObject, act: (object: KubeObject) => KubeObject): KubeObject | undefined {
  const text = JSON.stringify(object);
  try {
    return act(object);
  } catch (error) {
    if (error instanceof StatusError) return undefined;
    throw new Error(`${(error as Error).stack}\nof ${text}`, { cause: error });
  }
}

test('any object of a stored kind is either rejected, or stored and printable as a table row', async (t) => {
  for (const kind of storedKinds.filter((one) => !hiddenKinds.includes(one))) {
    const minimal = structuredClone(minimalObjects[kind.type] ?? {});
    const stored = newObject(decoded(kind, minimal, minimal.metadata?.name), kind, rules).object;
    const replaced = (target: 'status' | '') => (object: KubeObject) =>
      applyReplace({ object, target, preconditions: {} }, stored, kind, rules).object;
    const property = fc.property(fc.nat(), (seed) => {
      const pick = seededPick(seed);
      for (const act of [
        (object: KubeObject) => newObject(object, kind, rules).object,
        replaced(''),
        replaced('status'),
      ]) {
        const object = unlessRefused(decoded(kind, anyFields(kind.schema, pick)), act);
        if (object) unlessRefused(object, () => (kind.cells(object, 0), object));
      }
    });
    // The suite uses a fixed seed. Set SEED to try other inputs.
    const [seed, numRuns] = [Number(process.env['SEED'] ?? 1), Number(process.env['RUNS'] ?? 40)];
    await fc.assert(property, { seed, numRuns, endOnFailure: true });
  }
  t.pass();
});
