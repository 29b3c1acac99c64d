import test from 'ava';
import type { NodeItem } from '../../../../../actors/controllers/node-view.js';
import { confirmedSilentNodes } from '../../../../../actors/controllers/nodes/node-health.js';

// Each word is a zone. A dot is a healthy node, `x` a silent one that is spared, and `X` one whose pods are replaced.
for (const [title, picture] of Object.entries({
  'the pods of lost zones are replaced': 'XXX XX .......',
  'the pods of a lost zone are replaced although it has most nodes': 'XXXXX ..',
  'a lost zone does not hide a single failure elsewhere': 'XXXXX X..',
  'two failures in a zone of three are acted on': 'XX. ...',
  'a zone that is only mostly silent is spared': 'xxx. X......',
  'nothing is replaced while all zones are silent': 'xxx xx',
  'nothing is replaced while most nodes of a cluster without zones are silent': 'xx.',
}))
  test(title, (t) => {
    const nodes = picture
      .split(' ')
      .flatMap((marks, zone) => marks.split('').map((mark, i) => ({ name: `${mark}${zone}-${i}`, zone: `:${zone}` })));
    const named = (mark: RegExp) => new Set(nodes.map(({ name }) => name).filter((name) => mark.test(name)));
    t.deepEqual(confirmedSilentNodes(nodes as NodeItem[], named(/x/i)), named(/X/));
  });
