import test from 'ava';
import { findUnplacedObjects } from '../../../../../features/problems/finder/unplaced-objects.js';

const pending = [
  { object: 'Service/web', reason: 'ApplyFailed', message: 'rejected by eu: port taken' },
  { object: 'Secret/web', reason: 'ApplyFailed', message: 'rejected by eu: too large' },
  { object: 'Service/other', reason: 'Progressing', message: 'waiting for eu' },
];
const placement = { metadata: { creationTimestamp: '2027-01-01T00:00:00Z' }, status: { pending } };
const stored = [
  { type: 'services', kind: 'Service', namespaced: true },
  { type: 'secrets', kind: 'Secret', namespaced: true },
];

async function causesFor(...listable: string[]): Promise<string[]> {
  const cache = { list: () => [{ namespace: 'shop', object: placement }], get: (key: string) => ({ key }) };
  const scope = { load: async () => cache, includes: async (type: string) => listable.includes(type) };
  return (await findUnplacedObjects(scope as never, { stored } as never)).flatMap(([, findings]) =>
    findings.map(({ cause }) => cause),
  );
}

test('a user who may not list Placements sees the failures of the objects that they may list', async (t) => {
  t.deepEqual(await causesFor('services', 'events'), ['Service/web: rejected by eu: port taken.']);
  t.deepEqual(await causesFor('services'), ['Service/web: it is not placed as specified.']);
  t.deepEqual(await causesFor('events'), []);
  t.deepEqual(await causesFor('services', 'events', 'placements.troupe.dev'), []);
});
