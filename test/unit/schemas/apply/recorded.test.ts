import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { updateOwnership } from '../../../../schemas/apply/update-ownership.js';
import { applyObject } from '../../../../schemas/apply/apply-object.js';
import { changesBetween, withoutReset } from '../../../../schemas/apply/changes.js';
import { resetFieldsOf } from '../../../../schemas/apply/kind-fields.js';
import { parseManagedFields, serializeManagedFields } from '../../../../schemas/apply/managed-fields.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { valueSchemaOf } from '../../../../schemas/openapi/value-schema.js';
import { root } from '../../../harness/source-rules.js';

/**
 * A write and its result, recorded from the Kubernetes field manager (apimachinery 0.36). The writes were generated
 * randomly; timestamps are omitted.
 */
interface Recorded {
  readonly schema: string;
  readonly live: KubeObject;
  readonly managed: string;
  readonly op: 'update' | 'apply';
  readonly manager: string;
  readonly force?: boolean;
  readonly subresource?: string;
  /** The new object of an update, or the applied configuration. */
  readonly given: KubeObject;
  readonly after?: string;
  readonly object?: object;
  readonly error?: string;
}

const file = path.join(root, 'test/unit/schemas/apply/recorded.jsonl');
const recorded = readFileSync(file, 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Recorded);

const withoutTimes = (text: string) => text.replace(/"time":"[^"]*",/g, '');

function outcomeOf({ schema, live, managed, op, manager, force = false, subresource = '', given }: Recorded) {
  const values = valueSchemaOf(schema);
  const entries = managed === '' ? [] : parseManagedFields(managed);
  const writer = { manager, subresource, apiVersion: live.apiVersion };
  const kind = { schema, subresources: [{ name: 'status', kind: '', verbs: [] }] };
  const reset = resetFieldsOf(kind, subresource);
  if (op === 'update') {
    const changes = withoutReset(changesBetween(live, given, values), reset);
    return { entries: updateOwnership(entries, changes, writer, 'now'), object: undefined };
  }
  return applyObject(live, entries, { applied: given, writer, force, time: 'now', reset }, values);
}

test('updates, applies and conflicts match results recorded from the Kubernetes field manager', (t) => {
  t.true(recorded.length > 20);
  for (const [i, write] of recorded.entries()) {
    const { after, error } = write;
    if (error !== undefined) t.throws(() => outcomeOf(write), { message: error }, `line ${i + 1}`);
    else t.is(withoutTimes(serializeManagedFields(outcomeOf(write).entries)), after ?? '', `line ${i + 1}`);
  }
});
