import test from 'ava';
import { fc } from '../../harness/fast-check.js';
import { aService, aServiceStage, type Fate } from './service-stage.js';

const types = ['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName'];

interface Step {
  readonly verb: 'create' | 'retype' | 'delete';
  readonly name: string;
  readonly type: string;
  readonly clusterIP: string | undefined;
  readonly nodePort: number | undefined;
  readonly fate: Fate | undefined;
}

const fates = fc.record({
  kind: fc.constantFrom<Fate['kind']>('unsent', 'unheard', 'asleep'),
  at: fc.integer({ min: 1, max: 5 }),
});

/** Few names, addresses and ports, so that writes often collide. */
const steps = fc.record<Step>({
  verb: fc.constantFrom('create', 'create', 'retype', 'delete'),
  name: fc.constantFrom('a', 'b', 'c', 'd'),
  type: fc.constantFrom(...types),
  clusterIP: fc.option(fc.constantFrom('10.0.0.1', '10.0.0.2'), { nil: undefined, freq: 2 }),
  nodePort: fc.option(fc.constantFrom(30_001, 30_002), { nil: undefined, freq: 2 }),
  fate: fc.option(fates, { nil: undefined, freq: 2 }),
});

test('IPs and node ports are never allocated twice or leaked, even if writers crash or pause', async (t) => {
  const stage = await aServiceStage(['10.0.0.0/29']);
  t.teardown(stage.stop);
  const take = ({ verb, name, type, clusterIP, nodePort, fate }: Step): Promise<unknown> => {
    const client = stage.originator(fate);
    const isName = type === 'ExternalName';
    const ports = [{ port: 80, ...(type === 'ClusterIP' || isName ? {} : { nodePort }) }];
    const spec = { type, ports, ...(isName ? { externalName: 'example.com' } : { clusterIP }) };
    const key = `default/${name}`;
    if (verb === 'create') return client.create('services', aService(name, spec));
    if (verb === 'delete') return client.delete('services', key);
    return client.patch('services', key, { patchType: 'merge', patch: { spec }, target: '' });
  };
  let written = 0;
  await fc.assert(
    fc.asyncProperty(
      fc.array(fc.array(steps, { minLength: 2, maxLength: 6 }), { minLength: 3, maxLength: 6 }),
      async (rounds) => {
        for (const round of rounds) {
          for (const step of round) {
            take(step).then(
              () => written++,
              () => undefined,
            );
          }
          await stage.pass(0);
        }
        // The reservations of paused originators are reclaimed, and then the originators resume.
        await stage.pass(61_000);
        stage.wakeAll();
        await stage.pass(0);
        t.deepEqual(stage.conflicts, []);
        for (const { metadata } of stage.services()) await stage.client.delete('services', `default/${metadata.name}`);
        await stage.pass(125_000);
        t.deepEqual(stage.reserved(), []);
      },
    ),
    { numRuns: 80 },
  );
  t.true(written > 200, `${written} writes`);
});
