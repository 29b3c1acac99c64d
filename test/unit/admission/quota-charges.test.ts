import test from 'ava';
import { QuotaController } from '../../../actors/controllers/quota/quota-controller.js';
import type { AskParameters } from '../../../runtime/actor/bus-directory.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { fc } from '../../harness/fast-check.js';
import { settle } from '../../harness/stage/manual-clock.js';
import { startStage } from '../../harness/stage/stage.js';

const HARD = { 'count/configmaps': 3, services: 2, 'services.nodeports': 4 };
const QUOTA = 'default/q';

/**
 * The fault injected at the originator's ask number `at`: it crashes before sending the ask (`unsent`), crashes before
 * receiving the reply (`unheard`), or pauses until it is woken (`asleep`).
 */
interface Fate {
  readonly kind: 'unsent' | 'unheard' | 'asleep';
  readonly at: number;
}

interface Step {
  readonly verb: 'create' | 'update' | 'delete';
  readonly type: 'configmaps' | 'services';
  readonly name: string;
  readonly ports: number;
  readonly fate: Fate | undefined;
}

const steps = fc.record<Step>({
  verb: fc.constantFrom('create', 'create', 'create', 'update', 'update', 'delete'),
  type: fc.constantFrom('configmaps', 'services'),
  name: fc.constantFrom('a', 'b', 'c', 'd', 'e'),
  ports: fc.integer({ min: 0, max: 4 }),
  fate: fc.option(
    fc.record({
      kind: fc.constantFrom<Fate['kind']>('unsent', 'unheard', 'asleep', 'asleep'),
      // A ConfigMap needs one ask. A Service needs one more for each address and port.
      at: fc.constantFrom(1, 1, 1, 2, 3, 4, 5, 6),
    }),
    { nil: undefined, freq: 2 },
  ),
});

const specOf = (ports: number) => ({
  type: ports > 0 ? 'NodePort' : 'ClusterIP',
  ports: Array.from({ length: Math.max(1, ports) }, (_, i) => ({ name: `p${i}`, port: i + 1 })),
});

async function aQuotaStage() {
  const { clock, controlPlane } = await startStage();
  const { caches } = controlPlane;
  const client = controlPlane.clientFor('test');
  await controlPlane.run([], [new QuotaController(controlPlane.kinds)]);
  const sleepers: (() => void)[] = [];
  const excesses: string[] = [];
  const all = { configmaps: await caches.of('configmaps'), services: await caches.of('services') };

  function stored(): Record<keyof typeof HARD, number> {
    const services = all.services.list().map(({ object }) => object['spec']);
    const ports = services.filter(({ type }) => type === 'NodePort').map((spec) => spec.ports.length as number);
    return {
      'count/configmaps': all.configmaps.size,
      services: services.length,
      'services.nodeports': ports.reduce((a, b) => a + b, 0),
    };
  }

  /** Runs after every commit and records any usage above the quota. */
  function judge(): void {
    for (const [name, count] of Object.entries(stored()))
      if (count > HARD[name as keyof typeof HARD]) excesses.push(`${name}: ${count}`);
  }
  for (const cache of Object.values(all)) cache.subscribe(judge);

  function originator(fate?: Fate): ResourceClient {
    let asks = 0;
    const never = new Promise<never>(() => {});
    const ask = async (parameters: AskParameters): Promise<unknown> => {
      const isNow = fate?.at === ++asks;
      if (isNow && fate?.kind === 'unsent') return never;
      if (isNow && fate?.kind === 'asleep') await new Promise<void>((resolve) => sleepers.push(resolve));
      const answer = await controlPlane.directory.ask(parameters);
      return isNow && fate?.kind === 'unheard' ? never : answer;
    };
    return client.by(() => ({ ask })).as({ username: 'u', groups: [], class: 'user' });
  }

  async function pass(ms: number): Promise<void> {
    for (let i = 0; i < 30; i++) await settle();
    if (ms > 0) await clock.advance(ms);
    for (let i = 0; i < 30; i++) await settle();
  }

  const hard = Object.fromEntries(Object.entries(HARD).map(([name, most]) => [name, String(most)]));
  const metadata = { name: 'q', namespace: 'default' };
  await client.create('resourcequotas', { apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard } });
  await pass(1_000);
  return {
    excesses,
    client,
    originator,
    pass,
    stored,
    wakeAll: () => sleepers.splice(0).forEach((wake) => wake()),
    quota: async () => (await client.read('resourcequotas', QUOTA))!.object,
    clear: async () => {
      for (const [type, cache] of Object.entries(all))
        for (const { key } of cache.list()) await client.delete(type, key);
    },
    stop: () => controlPlane.stop(),
  };
}

test('usage never exceeds the quota and converges, even if writers crash or pause between steps', async (t) => {
  const stage = await aQuotaStage();
  t.teardown(stage.stop);
  const take = ({ verb, type, name, ports, fate }: Step): Promise<unknown> => {
    const client = stage.originator(fate);
    const key = `default/${name}`;
    const isService = type === 'services';
    const body = isService ? { spec: specOf(ports) } : { data: { ports: String(ports) } };
    const kind = isService ? 'Service' : 'ConfigMap';
    if (verb === 'create')
      return client.create(type, { apiVersion: 'v1', kind, metadata: { name, namespace: 'default' }, ...body });
    if (verb === 'delete') return client.delete(type, key);
    return client.patch(type, key, { patchType: 'merge', patch: body, target: '' });
  };
  const outcomes = { written: 0, refused: 0 };
  await fc.assert(
    fc.asyncProperty(
      fc.array(fc.array(steps, { minLength: 2, maxLength: 8 }), { minLength: 3, maxLength: 6 }),
      fc.constantFrom(0, 150, 1_100),
      async (rounds, pauseMs) => {
        for (const round of rounds) {
          for (const step of round) {
            take(step).then(
              () => outcomes.written++,
              (error: Error) => {
                if (error.message.includes('exceeded quota')) outcomes.refused++;
              },
            );
          }
          await stage.pass(pauseMs);
        }
        stage.wakeAll();
        await stage.pass(0);
        t.deepEqual(stage.excesses, []);
        // The charges of crashed originators expire, and the next recount reflects that.
        await stage.pass(125_000);
        await stage.pass(2_000);
        const { status, metadata } = await stage.quota();
        t.deepEqual(
          status.used,
          Object.fromEntries(Object.entries(stage.stored()).map(([name, n]) => [name, String(n)])),
        );
        t.is(metadata.annotations, undefined);
        await stage.clear();
        await stage.pass(1_200);
      },
    ),
    { numRuns: 60 },
  );
  t.true(outcomes.written > 200 && outcomes.refused > 50, JSON.stringify(outcomes));
});
