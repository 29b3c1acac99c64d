import test from 'ava';
import { applyAccounting, chargesOf, findQuotaViolation } from '../../../../../schemas/kinds/quota/charges.js';
import { usageOf } from '../../../../../schemas/kinds/quota/object-usage.js';
import { type ResourceQuota, additionalUsage, usedOf } from '../../../../../schemas/kinds/quota/quota-usage.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { seededPick } from '../../../../harness/fixtures/any-fields.js';
import { modelDemand, ModelQuota, modelUsage, thousandthsOf } from '../../../../reference/model/quota-model.js';

type Pick = (below: number) => number;

const NOW_MS = Date.parse('2026-01-01T00:00:00Z');
const HARD = ['cpu', 'memory', 'ephemeral-storage'].flatMap((name) => [name, `requests.${name}`, `limits.${name}`]);
HARD.push('requests.example.com/gpu', 'pods', 'count/pods');
HARD.push('services', 'count/services', 'services.nodeports', 'services.loadbalancers');
const AMOUNTS = {
  cpu: ['100m', '1', '1500m', '0'],
  memory: ['64Mi', '1Gi', '100Ki', '0'],
  'ephemeral-storage': ['1Gi', '500Mi'],
  'example.com/gpu': ['1', '2'],
};

const oneOf = <T>(pick: Pick, all: readonly T[]): T => all[pick(all.length)]!;
const amounts = (pick: Pick, most: number) =>
  Object.fromEntries(
    Object.entries(AMOUNTS)
      .slice(0, most)
      .flatMap(([name, all]) => (pick(2) > 0 ? [[name, oneOf(pick, all)]] : [])),
  );
const resources = (pick: Pick, most = 4) => ({ requests: amounts(pick, most), limits: amounts(pick, most) });

function aPod(pick: Pick): object {
  const container = (name: string) => ({ name, resources: pick(4) > 0 ? resources(pick) : {} });
  const init = (name: string) => ({ ...container(name), ...(pick(2) > 0 && { restartPolicy: 'Always' }) });
  const spec = {
    containers: ['a', 'b'].slice(pick(2)).map(container),
    initContainers: ['i', 'j', 'k'].slice(pick(4)).map(init),
    ...(pick(5) === 0 && { resources: resources(pick, 2) }),
    ...(pick(4) === 0 && { overhead: amounts(pick, 2) }),
  };
  const deletionTimestamp = oneOf(pick, ['2025-12-31T23:59:00Z', '2025-12-31T23:59:50Z']);
  const metadata = pick(5) === 0 ? { deletionTimestamp, deletionGracePeriodSeconds: oneOf(pick, [1, 30]) } : {};
  return { kind: 'Pod', metadata, spec, status: { phase: oneOf(pick, ['Pending', 'Running', 'Succeeded', 'Failed']) } };
}

function aService(pick: Pick): object {
  const ports = [80, 81, 82].slice(pick(4)).map((port) => ({ port }));
  const type = oneOf(pick, ['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName']);
  return { kind: 'Service', metadata: {}, spec: { type, ports } };
}

test('quota usage matches a reference model for 10,000 random namespaces', (t) => {
  const metadata = { name: 'q', uid: 'q', namespace: 'a', resourceVersion: '1', creationTimestamp: '' };
  const hard = Object.fromEntries(HARD.map((name) => [name, '1']));
  const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard } };
  for (let seed = 1; seed <= 10_000; seed++) {
    const pick = seededPick(seed);
    const objects = Array.from(
      { length: 1 + pick(4) },
      () => (pick(3) > 0 ? aPod(pick) : aService(pick)) as KubeObject,
    );
    const usagesOf = (type: string, kind: string) =>
      objects.filter((object) => object.kind === kind).map((object) => usageOf(type, object));
    const usages = new Map([
      ['pods', usagesOf('pods', 'Pod')],
      ['services', usagesOf('services', 'Service')],
    ]);
    const { used } = usedOf(quota, usages, NOW_MS);
    for (const name of HARD) {
      const expected = modelUsage(objects, name, NOW_MS);
      if (thousandthsOf(used[name] ?? '') !== expected)
        return t.fail(JSON.stringify({ seed, name, used: used[name], expected, objects }));
    }
  }
  t.pass();
});

const inThousandths = (amounts: object = {}) =>
  Object.fromEntries(Object.entries(amounts).map(([name, text]) => [name, thousandthsOf(text)]));

/** A quota that limits some resources. Usage may already exceed the limits, as it can after they are lowered. */
function aQuota(pick: Pick): ResourceQuota {
  const names = HARD.filter(() => pick(4) === 0);
  const choices = (name: string) =>
    /memory|storage/.test(name) ? ['0', '64Mi', '1Gi', '1088Mi', '4Gi'] : ['0', '1', '2', '3', '8'];
  const hard = Object.fromEntries(names.map((name) => [name, oneOf(pick, choices(name))]));
  const used = Object.fromEntries(names.map((name) => [name, oneOf(pick, choices(name).slice(0, 3))]));
  const metadata = { name: 'q', uid: 'q', namespace: 'a', resourceVersion: '1', creationTimestamp: '' };
  return { apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard }, status: { hard, used } };
}

/** A random create or update. Users do not write objects that are being deleted. */
function aWrite(pick: Pick) {
  const [type, make] = pick(3) > 0 ? (['pods', aPod] as const) : (['services', aService] as const);
  const anObject = () => ({ ...make(pick), metadata: {}, status: { phase: 'Pending' } }) as unknown as KubeObject;
  return { type, object: anObject(), before: pick(3) === 0 ? anObject() : undefined };
}

/** The requested, used and limited lists of a denial message, in thousandths. */
function listsIn(why: string) {
  const [, ...lists] = /^exceeded quota: q, requested: (\S+), used: (\S+), limited: (\S+)$/.exec(why)!;
  const pairs = (list: string) => list.split(',').map((pair) => pair.split('='));
  return lists.map((list) => pairs(list).map(([name, amount]) => [name, thousandthsOf(amount!)]));
}

test('10,000 random quotas admit, deny and refund writes as a reference model does', (t) => {
  const seen = { taken: 0, refused: 0, givenBack: 0, filled: 0 };
  for (let seed = 1; seed <= 10_000; seed++) {
    const pick = seededPick(seed);
    let quota = aQuota(pick);
    const model = new ModelQuota(inThousandths(quota.status!['hard']), inThousandths(quota.status!['used']), NOW_MS);
    for (const id of ['a', 'b', 'c']) {
      const write = aWrite(pick);
      const { type, object, before } = write;
      const amounts = additionalUsage(quota, type, usageOf(type, object), before && usageOf(type, before));
      const why = findQuotaViolation(quota, { type, amounts });
      quota = applyAccounting(quota, { charges: [{ id, type, amounts }] }, NOW_MS);
      const isTaken = chargesOf(quota).has(id);

      const exceeded = model.charge(write);
      const demand = (name: string) => modelDemand(write, name, NOW_MS);
      const lists = [demand, (name: string) => model.used[name], (name: string) => model.hard[name]];
      const refusal = exceeded.length > 0 ? lists.map((of) => exceeded.map((name) => [name, of(name)])) : undefined;
      seen[refusal ? 'refused' : 'taken']++;
      const isFilled = (name: string) => demand(name) > 0 && model.used[name] === model.hard[name];
      if (!refusal && Object.keys(model.hard).some(isFilled)) seen.filled++;
      if (pick(4) === 0) {
        quota = applyAccounting(quota, { settled: [{ id, isUsed: false }] }, NOW_MS);
        if (!refusal) model.giveBack(write);
        seen.givenBack++;
      }

      const got = JSON.stringify([isTaken, why && listsIn(why), inThousandths(quota.status!['used'])]);
      const expected = JSON.stringify([!refusal, refusal, model.used]);
      if (got !== expected) return t.fail(JSON.stringify({ seed, got, expected, write, hard: model.hard }));
    }
  }
  for (const [what, count] of Object.entries(seen)) t.true(count > 500, `${what}: ${count}`);
});
