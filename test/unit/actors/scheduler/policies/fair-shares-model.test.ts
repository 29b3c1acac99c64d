import assert from 'node:assert/strict';
import test from 'ava';
import { type Amounts, fairAllocation, nextInTurn, type Tenant } from '../../../../reference/model/drf-model.js';
import { fc } from '../../../../harness/fast-check.js';
import { sized } from '../../../../harness/test-size.js';
import { nodes, PolicyHall } from './policy-hall.js';

const GPU = 'example.com/gpu';
const NODE: Amounts = { cpu: 8, memory: 16, [GPU]: 4 };
const numRuns = sized({ short: 12, long: 500 });

const quantities = (amounts: Amounts) =>
  Object.fromEntries(
    Object.entries(amounts).map(([name, amount]) => [name, name === 'memory' ? `${amount}Gi` : `${amount}`]),
  );
const times = (amounts: Amounts, factor: number): Amounts =>
  Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, amount * factor]));
const between = (min: number, max: number) => fc.integer({ min, max });

const tenantsOf = (request: fc.Arbitrary<Amounts>): fc.Arbitrary<Tenant[]> =>
  fc
    .array(fc.record({ weight: between(1, 4), request }), { minLength: 2, maxLength: 4 })
    .map((all) => all.map((tenant, i) => ({ ...tenant, name: `team-${i}` })));

/** Competing tenants on `nodeCount` nodes. Each always has pods waiting. */
async function compete(tenants: readonly Tenant[], nodeCount: number) {
  const weights = Object.fromEntries(tenants.map(({ name, weight }) => [name, weight]));
  const hall = await PolicyHall.open(nodes(nodeCount, quantities(NODE)), { fairShares: { weights } });
  const keysOf = ({ name }: Tenant) => [...hall.store.of('pods').keys()].filter((key) => key.startsWith(`${name}/`));
  const waiting = (tenant: Tenant) => keysOf(tenant).filter((key) => !hall.nodeOf(key)).length;
  const allocation = () => Object.fromEntries(tenants.map(({ name }) => [name, hall.running(name).length]));
  const topUp = (tenant: Tenant, backlog: number) =>
    hall.submit(tenant.name, Math.max(backlog - waiting(tenant), 0), quantities(tenant.request));
  return { hall, waiting, allocation, topUp };
}

test('every pod that is bound belongs to a namespace that the reference model would serve next', async (t) => {
  const request = fc.record({ cpu: between(1, 3), memory: between(1, 6), [GPU]: between(0, 2) });
  const step = fc.record({ ending: fc.array(fc.nat(), { maxLength: 3 }), seconds: fc.constantFrom(0, 0, 0.3, 2, 11) });
  const property = fc.asyncProperty(
    tenantsOf(request),
    between(1, 4),
    fc.array(step, { minLength: 8, maxLength: 12 }),
    async (tenants, nodeCount, steps) => {
      const { hall, waiting, allocation, topUp } = await compete(tenants, nodeCount);
      const tenantOf = (key: string) => tenants.find(({ name }) => key.startsWith(`${name}/`))!;
      const fitsOn = (node: string, { request }: Tenant) => {
        const others = hall.running().filter((key) => hall.nodeOf(key) === node);
        const free = (name: string) => others.reduce((rest, key) => rest - tenantOf(key).request[name]!, NODE[name]!);
        return Object.keys(NODE).every((name) => request[name]! <= free(name));
      };
      const candidates = () =>
        tenants.filter(
          (tenant) => waiting(tenant) > 0 && nodes(nodeCount).some(({ metadata }) => fitsOn(metadata.name, tenant)),
        );
      const outOfTurn: string[] = [];
      hall.client.refuse = (call, _, key) => {
        if (call === 'bind' && !nextInTurn(candidates(), allocation(), times(NODE, nodeCount)).includes(tenantOf(key)))
          outOfTurn.push(`${key} at ${JSON.stringify(allocation())}`);
      };
      for (const { ending, seconds } of steps) {
        for (const index of ending)
          hall.remove(
            ...hall
              .running()
              .slice(index % (hall.running().length || 1))
              .slice(0, 1),
          );
        for (const tenant of tenants) topUp(tenant, 4);
        await hall.run(seconds);
      }
      await hall.run(11);
      assert.deepEqual(outOfTurn, []);
      assert.deepEqual(candidates(), [], 'no capacity stays free while a pod fits');
      assert.notEqual(hall.running().length, 0);
    },
  );
  await t.notThrowsAsync(fc.assert(property, { numRuns }));
});

test('after one namespace has filled the cluster, all converge to their weighted shares as pods finish', async (t) => {
  const property = fc.asyncProperty(tenantsOf(fc.constant({ cpu: 1 })), between(1, 2), async (tenants, nodeCount) => {
    const { hall, allocation, topUp } = await compete(tenants, nodeCount);
    const slots = NODE['cpu']! * nodeCount;
    topUp(tenants[0]!, slots);
    await hall.run();
    const first = hall.running();
    assert.equal(first.length, slots);
    for (const key of first) {
      for (const tenant of tenants) topUp(tenant, 2);
      await hall.run();
      hall.remove(key);
      topUp(tenants[0]!, 3);
      await hall.run();
    }
    const [actual, fair] = [allocation(), fairAllocation(tenants, times(NODE, nodeCount))];
    // Ties may be broken differently.
    for (const { name } of tenants)
      assert.ok(Math.abs(actual[name]! - fair[name]!) <= 1, JSON.stringify({ actual, fair }));
  });
  await t.notThrowsAsync(fc.assert(property, { numRuns }));
});
