import test from 'ava';
import { findStartRefusal } from '../../../../server/cluster/migrate-shared-store.js';

const refusalBeside = (format: number, ...peers: object[]) => findStartRefusal(peers as never, format, 'finish it');

const OF_0_2 = { host: 'old', hasSplitShards: true };
const OF_0_3 = { host: 'last', hasSplitShards: true, kubernetesMinor: 37 };

test('a host starts alone on any format, and beside hosts of the previous release or a later one', (t) => {
  t.is(refusalBeside(1), undefined);
  t.is(refusalBeside(4, OF_0_3, { ...OF_0_3, version: '0.4.0' }, { ...OF_0_3, version: '0.10.0' }), undefined);
});

test('a host refuses to start beside an older one, although both use format 4', (t) => {
  t.regex(refusalBeside(4, OF_0_3, OF_0_2)!, /before 0\.3\.0 \(host old\): upgrade all hosts and gateways to 0\.3\.0/);
});

test('a host does not raise the format under running hosts, unless the store has only lost it', (t) => {
  t.regex(refusalBeside(3, { ...OF_0_3, hasSplitShards: false })!, /storage format 3.*: run `finish it` first$/);
  t.is(refusalBeside(3, OF_0_3), undefined);
});
