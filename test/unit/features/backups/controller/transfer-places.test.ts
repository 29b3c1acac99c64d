import test from 'ava';
import { hasPlace } from '../../../../../features/backups/controller/transfer-places.js';
import type { VolumeTransfer } from '../../../../../schemas/backups/volume-transfer.js';

const aMove = (namespace: string, oldNode: string, node: string, phase?: string): VolumeTransfer =>
  ({ metadata: { namespace }, status: { phase, node, volumes: [{ oldNode }] } }) as unknown as VolumeTransfer;
const several = (length: number, make: (i: number) => VolumeTransfer): VolumeTransfer[] =>
  Array.from({ length }, (_, i) => make(i));

test('a namespace whose pods never stop cannot have ever more transfers under way', (t) => {
  const stopping = several(12, () => aMove('team', 'a', 'b', 'Stopping'));
  t.true(hasPlace(stopping.slice(1), aMove('team', 'a', 'b')));
  t.false(hasPlace(stopping, aMove('team', 'a', 'b')));
  t.true(hasPlace(stopping, aMove('other', 'a', 'b')));
  t.true(
    hasPlace(
      several(40, () => aMove('team', 'a', 'b', 'Complete')),
      aMove('team', 'a', 'b'),
    ),
  );
});

test('a node that sits on all places leaves one to the transfers without it', (t) => {
  for (const [length, phase] of [
    [8, 'Copying'],
    [32, 'Undoing'],
  ] as const) {
    const held = several(length, (i) => aMove(`team-${i}`, 'slow', `node-${i}`, phase));
    t.false(hasPlace(held, aMove('other', 'a', 'slow')));
    t.true(hasPlace(held, aMove('other', 'a', 'node-0')));
    t.false(hasPlace([...held, aMove('other', 'a', 'b', phase)], aMove('third', 'c', 'd')));
  }
});
