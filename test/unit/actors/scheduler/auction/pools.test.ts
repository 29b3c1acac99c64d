import test from 'ava';
import { Pools } from '../../../../../actors/scheduler/auction/pools.js';

const names = (number: number, prefix = 'n') => Array.from({ length: number }, (_, i) => `${prefix}${i}`);
const sizes = (pools: Pools) => pools.all.map(({ nodes }) => nodes.size).filter((size) => size > 0);

test('the initial nodes are distributed evenly over the pools', (t) => {
  const pools = new Pools(256);
  pools.fill(names(1000));
  t.deepEqual(sizes(pools), [250, 250, 250, 250]);
  t.is(pools.of('n999')!.name, 'pool-4');
});

test('a full pool is split in half, and no pool ever exceeds the limit', (t) => {
  const pools = new Pools(8);
  for (const name of names(9)) pools.add(name);
  t.deepEqual(sizes(pools), [4, 5]);
  for (const name of names(200, 'm')) {
    pools.add(name);
    t.true(Math.max(...sizes(pools)) <= 8);
  }
  t.is(
    sizes(pools).reduce((a, b) => a + b),
    209,
  );
  for (const { nodes } of pools.all) for (const node of nodes) t.true(pools.of(node)!.nodes.has(node));
});

test('small pools are merged, changed pools get a new version, and pool names are reused', (t) => {
  const pools = new Pools(8);
  pools.fill(names(16));
  const [one, two] = pools.all;
  one!.assignedVersion = one!.version;
  two!.assignedVersion = two!.version;
  for (const name of names(5)) pools.remove(name);
  t.deepEqual(sizes(pools), [3, 8]);
  t.is(two!.assignedVersion, two!.version, 'not touched');
  for (const name of names(15).slice(8)) pools.remove(name);
  t.deepEqual(sizes(pools), [4]);
  t.true(one!.assignedVersion !== one!.version && two!.assignedVersion !== two!.version);
  t.deepEqual([...one!.nodes, ...two!.nodes].sort(), ['n15', 'n5', 'n6', 'n7']);
  for (const name of names(8, 'm')) pools.add(name);
  t.deepEqual(
    pools.all.map(({ name }) => name),
    ['pool-1', 'pool-2'],
  );
});

test('repeatedly adding and removing a node moves no other node', (t) => {
  const pools = new Pools(8);
  pools.fill(names(16));
  pools.add('extra');
  const versions = pools.all.map(({ version }) => version);
  for (let i = 0; i < 10; i++) {
    pools.remove('extra');
    pools.add('extra');
  }
  t.is(
    pools.all.reduce((sum, { version }, i) => sum + version - versions[i]!, 0),
    20,
  );
});
