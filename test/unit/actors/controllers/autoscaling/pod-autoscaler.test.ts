import test from 'ava';
import { PodAutoscaler } from '../../../../../actors/controllers/autoscaling/pod-autoscaler.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { ConflictError, InternalError } from '../../../../../schemas/errors.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import type { NodeUsage } from '../../../../../schemas/messages/node-usage.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const AUTOSCALERS = 'horizontalpodautoscalers.autoscaling';

interface Setting {
  readonly replicas?: number;
  readonly spec?: object;
  readonly status?: object;
}

/** A Deployment `web` whose pods each request one core and use `usage.milli` millicores. */
class Scaled {
  readonly stage = new Stage();
  readonly usage = { milli: 500, isKnown: true };
  /** The value of every metric of an adapter. */
  queued: number | undefined;
  controller = this.#newController();

  #newController() {
    const adapters = {
      query: async () =>
        this.queued === undefined ? { reason: 'no adapter' } : [{ name: '', milli: this.queued * 1000 }],
    };
    return new PodAutoscaler(
      new KindCatalog(kinds),
      { of: async () => (this.usage.isKnown ? this.#ofNode() : undefined) },
      adapters,
    );
  }

  /** Simulates a takeover by another process. */
  async replaceController(): Promise<void> {
    this.controller = this.#newController();
    await this.stage.start(this.controller);
  }

  add(name: string, { replicas = 2, spec = {}, status = {} }: Setting = {}): this {
    const { store } = this.stage;
    const target = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    const metrics = [{ type: 'Resource', resource: { name: 'cpu', target: { averageUtilization: 50 } } }];
    store.put('deployments.apps', {
      ...target,
      metadata: { name: 'web', namespace: 'n' },
      spec: { replicas, selector: { matchLabels: { app: 'web' } } },
    });
    for (let i = 0; i < replicas; i++) store.put('pods', this.#aPod(i));
    store.put(AUTOSCALERS, {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name, namespace: 'n', generation: 1 },
      spec: { scaleTargetRef: target, minReplicas: 1, maxReplicas: 10, metrics, ...spec },
      status,
    });
    return this;
  }

  #aPod(i: number) {
    const startTime = '2026-05-01T00:00:00Z';
    return {
      kind: 'Pod',
      metadata: { name: `web-${i}`, namespace: 'n', labels: { app: 'web' } },
      spec: { nodeName: 'a', containers: [{ name: 'main', resources: { requests: { cpu: '1' } } }] },
      status: {
        phase: 'Running',
        startTime,
        conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2026-05-01T00:01:00Z' }],
      },
    };
  }

  #ofNode(): NodeUsage {
    const window = { timeMs: this.stage.clock.now(), windowMs: 15_000 };
    const used = { cpuNanoCores: this.usage.milli * 1e6, memoryBytes: 1 };
    const pods = this.stage.list('pods').map(({ metadata: { uid } }) => {
      return { uid, ...window, containers: [{ name: 'main', ...used }] };
    });
    return { ...window, ...used, pods };
  }

  async look(...names: string[]): Promise<void> {
    for (const name of names) this.stage.queue.add(`n/${name}`);
    await this.stage.run(this.controller);
  }

  get replicas(): number {
    const { spec } = this.stage.get('deployments.apps', 'n', 'web');
    return spec.replicas;
  }

  statusOf(name = 'web') {
    const { status } = this.stage.get(AUTOSCALERS, 'n', name);
    return { ...status, conditions: status.conditions.map(({ type, reason }: any) => `${type} ${reason}`) };
  }
}

const begun = async (name = 'web', setting: Setting = {}): Promise<Scaled> => {
  const scaled = new Scaled().add(name, setting);
  await scaled.stage.start(scaled.controller);
  return scaled;
};

test('a target scales up at once and down after five minutes, and the status reflects each step', async (t) => {
  const scaled = await begun();
  await scaled.look('web');
  t.like(scaled.statusOf(), {
    currentReplicas: 2,
    desiredReplicas: 2,
    observedGeneration: 1,
    conditions: ['AbleToScale ReadyForNewScale', 'ScalingActive ValidMetricFound', 'ScalingLimited DesiredWithinRange'],
  });
  const { clock } = scaled.stage;
  await clock.advance(15_000);
  scaled.usage.milli = 1_000;
  await scaled.look('web');
  t.is(scaled.replicas, 4);
  t.deepEqual(scaled.stage.messages, [
    'SuccessfulRescale: New size: 4; reason: cpu resource utilization (percentage of request) above target',
  ]);
  t.like(scaled.statusOf(), {
    desiredReplicas: 4,
    lastScaleTime: '2026-06-01T00:00:15Z',
    conditions: ['AbleToScale SucceededRescale', 'ScalingActive ValidMetricFound', 'ScalingLimited DesiredWithinRange'],
  });
  scaled.usage.milli = 200;
  await clock.advance(15_000);
  await scaled.look('web');
  t.is(scaled.replicas, 4);
  t.is(scaled.statusOf().conditions[0], 'AbleToScale ScaleDownStabilized');
  await clock.advance(301_000);
  await scaled.look('web');
  t.is(scaled.replicas, 1);
});

test('a replica count out of bounds is corrected regardless of metrics, except for 0', async (t) => {
  for (const [replicas, spec, becomes] of [
    [5, { maxReplicas: 3 }, 3],
    [1, { minReplicas: 2 }, 2],
    [0, { minReplicas: 2 }, 0],
  ] as const) {
    const scaled = await begun('web', { replicas, spec });
    await scaled.look('web');
    t.is(scaled.replicas, becomes);
  }
});

test('two autoscalers that select the same pods both stop until one is deleted', async (t) => {
  const scaled = await begun();
  scaled.usage.milli = 1_000;
  await scaled.look('web');
  t.is(scaled.replicas, 4);
  scaled.add('rival', { replicas: 2 });
  await scaled.look('rival', 'web');
  t.is(scaled.replicas, 2);
  t.true(scaled.statusOf('web').conditions.includes('ScalingActive AmbiguousSelector'));
  t.true(scaled.statusOf('rival').conditions.includes('ScalingActive AmbiguousSelector'));
  scaled.stage.store.remove(AUTOSCALERS, 'n/rival');
  await scaled.look('web');
  t.is(scaled.replicas, 4);
});

test('an empty or invalid target selector is reported with the messages of Kubernetes', async (t) => {
  const deploymentWith = async (selector: object) => {
    const scaled = await begun();
    const web = scaled.stage.get('deployments.apps', 'n', 'web');
    scaled.stage.store.put('deployments.apps', { ...web, spec: { ...web.spec, selector } });
    await scaled.look('web');
    return [scaled.statusOf().conditions[1], ...scaled.stage.messages];
  };
  t.deepEqual(await deploymentWith({}), [
    'ScalingActive InvalidSelector',
    'SelectorRequired: selector is required',
    'FailedComputeMetricsReplicas: selector is required',
  ]);
  const [condition, event] = await deploymentWith({ matchLabels: { 'a b': 'c' } });
  t.is(condition, 'ScalingActive InvalidSelector');
  t.regex(event!, /^InvalidSelector: couldn't convert selector into a corresponding internal selector object: /);
});

test('if some metrics fail, a target can scale up but not down', async (t) => {
  const metrics = [
    { type: 'External', external: { metric: { name: 'queue' }, target: { value: '1' } } },
    { type: 'Resource', resource: { name: 'cpu', target: { averageUtilization: 50 } } },
  ];
  const behavior = {
    scaleDown: { stabilizationWindowSeconds: 0, policies: [{ type: 'Percent', value: 100, periodSeconds: 15 }] },
    scaleUp: { policies: [{ type: 'Pods', value: 4, periodSeconds: 15 }] },
  };
  const scaled = await begun('web', { spec: { metrics, behavior } });
  scaled.usage.milli = 100;
  await scaled.look('web');
  t.is(scaled.replicas, 2);
  t.true(scaled.statusOf().conditions.includes('ScalingActive FailedGetExternalMetric'));
  scaled.usage.milli = 1_000;
  await scaled.stage.clock.advance(15_000);
  await scaled.look('web');
  t.is(scaled.replicas, 4);
});

test('a conflict on rescale is retried without an event, and other errors report FailedRescale', async (t) => {
  const scaled = await begun('web', { spec: { maxReplicas: 1 } });
  const about = { group: 'apps', resource: 'deployments', name: 'web' };
  const errors = [new ConflictError(about), new InternalError('no room')];
  scaled.stage.client.refuse = (call) => {
    if (call === 'patch/scale' && errors[0]) throw errors.shift();
  };
  await scaled.look('web');
  t.is(scaled.stage.errors.length, 1);
  t.deepEqual(scaled.stage.messages, []);
  await scaled.look('web');
  t.regex(scaled.stage.messages[0]!, /^FailedRescale: New size: 1; reason: .*; error: .*no room/);
  t.is(scaled.statusOf().conditions[0], 'AbleToScale FailedUpdateScale');
});

test('after a crash between rescale and status update, the next controller does not scale again', async (t) => {
  const scaled = await begun();
  scaled.usage.milli = 1_000;
  scaled.stage.client.refuse = (call) => {
    if (call === 'replace/status') throw new InternalError('killed');
  };
  await scaled.look('web');
  t.deepEqual([scaled.replicas, scaled.stage.get(AUTOSCALERS, 'n', 'web').status], [4, {}]);
  scaled.stage.client.refuse = () => {};
  await scaled.replaceController();
  await scaled.look('web');
  t.deepEqual([scaled.replicas, scaled.statusOf().desiredReplicas], [4, 4]);
});

test('after a restart, missing metrics are reported only once the nodes have had time to reconnect', async (t) => {
  const scaled = await begun();
  await scaled.look('web');
  const active = scaled.statusOf();
  scaled.usage.isKnown = false;
  await scaled.replaceController();
  await scaled.look('web');
  t.deepEqual([scaled.statusOf(), scaled.stage.messages], [active, []]);
  await scaled.stage.clock.advance(30_000);
  await scaled.look('web');
  t.true(scaled.statusOf().conditions.includes('ScalingActive FailedGetResourceMetric'));
});

test('a repeated error emits one event per five minutes', async (t) => {
  const scaled = await begun('web', {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'none' } },
  });
  for (const seconds of [0, 15, 15, 300]) {
    await scaled.stage.clock.advance(seconds * 1_000);
    await scaled.look('web');
  }
  t.deepEqual(scaled.stage.messages, Array(2).fill('FailedGetScale: deployments.apps "none" not found'));
});

test('autoscalers that were stored but never reconciled start one at a time, and are logged', async (t) => {
  const scaled = new Scaled();
  for (let i = 0; i < 3; i++) scaled.add(`web-${i}`);
  scaled.add('known', { status: { conditions: [{ type: 'AbleToScale', status: 'True' }] } });
  await scaled.stage.start(scaled.controller);
  t.like(scaled.stage.logged, [
    { controller: 'horizontal-pod-autoscaler', count: 3, first: ['n/web-0', 'n/web-1', 'n/web-2'] },
  ]);
  t.deepEqual([...scaled.stage.queue].sort(), ['n/known', 'n/web-0']);
});

test('small changes in usage are written once a minute, and other changes at once', async (t) => {
  const scaled = await begun();
  const written = async (milli: number, seconds: number) => {
    const { length } = scaled.stage.client.calls;
    await scaled.stage.clock.advance(seconds * 1_000);
    scaled.usage.milli = milli;
    await scaled.look('web');
    return scaled.stage.client.calls.length > length;
  };
  t.deepEqual(
    [
      await written(500, 0),
      await written(510, 15),
      await written(520, 50),
      await written(500, 15),
      await written(460, 15),
    ],
    [true, false, true, false, true],
  );
});

test('setting the clock back does not prevent scale-down', async (t) => {
  const scaled = await begun();
  const { clock } = scaled.stage;
  const now = clock.now.bind(clock);
  clock.now = () => now() + 3_600_000;
  scaled.usage.milli = 200;
  await scaled.look('web');
  t.is(scaled.replicas, 2);
  clock.now = now;
  await clock.advance(301_000);
  await scaled.look('web');
  t.is(scaled.replicas, 1);
});

for (const target of [{ value: '10' }, { averageValue: '10' }]) {
  const metrics = [{ type: 'External', external: { metric: { name: 'queue' }, target } }];
  const spec = { minReplicas: 0, metrics };
  const lookAfter = async (scaled: Scaled, queued: number | undefined) => {
    scaled.queued = queued;
    await scaled.stage.clock.advance(301_000);
    await scaled.look('web');
    return scaled.replicas;
  };

  test(`a target with ${Object.keys(target)[0]} scales to zero, and back even after a takeover`, async (t) => {
    const scaled = await begun('web', { spec });
    await lookAfter(scaled, 0);
    t.is(await lookAfter(scaled, 0), 0);
    t.true(scaled.statusOf().conditions.includes('ScaledToZero ScaledToZero'));
    await scaled.replaceController();
    t.is(await lookAfter(scaled, undefined), 0);
    t.is(await lookAfter(scaled, 25), 3);
    t.true(scaled.statusOf().conditions.includes('ScaledToZero NotScaledToZero'));
  });

  test(`a target with ${Object.keys(target)[0]} leaves zero when minReplicas is raised`, async (t) => {
    const scaled = await begun('web', { spec });
    await lookAfter(scaled, 0);
    t.is(await lookAfter(scaled, 0), 0);
    const autoscaler = scaled.stage.get(AUTOSCALERS, 'n', 'web');
    scaled.stage.store.put(AUTOSCALERS, { ...autoscaler, spec: { ...autoscaler.spec, minReplicas: 1 } });
    t.is(await lookAfter(scaled, undefined), 1);
  });

  test(`a target with ${Object.keys(target)[0]} that a user has scaled to zero stays there`, async (t) => {
    const scaled = await begun('web', { spec, replicas: 0 });
    t.is(await lookAfter(scaled, 25), 0);
    t.true(scaled.statusOf().conditions.includes('ScalingActive ScalingDisabled'));
  });
}
