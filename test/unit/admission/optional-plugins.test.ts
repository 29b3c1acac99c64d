import test from 'ava';
import { plugInChoice, pluginNames } from '../../../admission/optional-plugins.js';
import type { AdmissionRequest, Operation } from '../../../runtime/writes/admission-plugin.js';
import type { OptionalPluginDependencies } from '../../../admission/plugin-selection.js';
import { StatusError } from '../../../schemas/errors.js';
import { event } from '../../../schemas/kinds/core/event.js';
import { pod } from '../../../schemas/kinds/pod/pod.js';
import { service } from '../../../schemas/kinds/networking/service.js';
import type { PostReview } from '../../../runtime/webhooks/post-json.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';

const DEFINITIONS = { pods: pod, services: service, events: event };

interface Written {
  readonly type?: keyof typeof DEFINITIONS;
  readonly spec?: object;
  readonly before?: object;
  readonly operation?: Operation;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly some?: object;
}

/** Number of calls to the image policy webhook. */
let reviews = 0;

/** A fake image policy webhook that denies `stranger/` images and is unavailable for `nobody/` images. */
const judgeOfImages: PostReview = async (review) => {
  reviews++;
  const text = JSON.stringify(review);
  if (text.includes('nobody/')) throw new Error('it is away');
  const isStrange = text.includes('stranger/');
  return { status: isStrange ? { allowed: false, reason: 'who is that?' } : { allowed: true } };
};

/**
 * Calls a single plugin the way the admission chain does. `write` returns the resulting spec, or the reason for the
 * denial.
 */
function using(name: string, configuration?: unknown) {
  const clock = new ManualClock();
  const choice = plugInChoice({
    enabled: [name],
    disabled: [],
    configurationOf: (one) => (one === name ? configuration : undefined),
    reviewsBy: () => judgeOfImages,
  });
  let annotations = {};
  const known = { find: () => ({ object: { metadata: { name: 'shop', annotations } } }) };
  const anchors = pluginNames.map((anchor) => ({ name: anchor, handles: () => false }));
  const parts = { lookup: known, clock } as unknown as OptionalPluginDependencies;
  const plugIn = choice.arrange(anchors, parts).find((one) => one.name === name && !anchors.includes(one as never))!;
  const write = async ({
    type = 'pods',
    spec = {},
    before,
    operation = before ? 'UPDATE' : 'CREATE',
    ...more
  }: Written) => {
    annotations = more.annotations ?? {};
    const metadata = { name: 'web', namespace: 'shop' };
    const request = {
      definition: DEFINITIONS[type],
      operation,
      subresource: '',
      originator: { username: 'jane', groups: [], class: 'user' },
      object: { metadata, spec: structuredClone(spec), ...more.some },
      ...(before && { oldObject: { metadata, spec: before } }),
      warnings: [],
    } as unknown as AdmissionRequest;
    if (!plugIn.handles(request)) return 'not looked at';
    try {
      const object = (await plugIn.change?.(request, 1)) ?? request.object;
      await plugIn.check?.({ ...request, object });
      return object?.['spec'];
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      return `${error.code} ${error.message}`;
    }
  };
  return { write, clock };
}

const EXISTS = { operator: 'Exists' } as const;
const MASTER = { key: 'master', ...EXISTS, effect: 'NoSchedule' };
const one = (some: object) => ({ containers: [{ name: 'a', image: 'x', ...some }] });
const PREFIX = 'scheduler.alpha.kubernetes.io';
const ZONE_A = { [`${PREFIX}/node-selector`]: 'zone=a' };
const apart = (topologyKey: string) => ({
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey }] } },
});
const NODES = { podNodeSelectorPluginConfig: { clusterDefaultNodeSelector: 'pool=all', shop: 'zone=a,disk=ssd' } };
const TOLERATIONS = {
  apiVersion: 'podtolerationrestriction.admission.k8s.io/v1alpha1',
  kind: 'Configuration',
  default: [MASTER],
  whitelist: [{ key: 'master', ...EXISTS }],
};

const cases: readonly (readonly [string, string, Written, unknown, unknown?])[] = [
  [
    'AlwaysPullImages sets imagePullPolicy to Always',
    'AlwaysPullImages',
    { spec: one({ imagePullPolicy: 'Never' }) },
    one({ imagePullPolicy: 'Always' }),
  ],
  [
    'AlwaysPullImages ignores an update without new images',
    'AlwaysPullImages',
    { spec: one({ imagePullPolicy: 'Never' }), before: one({}) },
    one({ imagePullPolicy: 'Never' }),
  ],
  [
    'DenyServiceExternalIPs denies a new external IP',
    'DenyServiceExternalIPs',
    { type: 'services', spec: { externalIPs: ['1.1.1.1', '2.2.2.2'] }, before: { externalIPs: ['1.1.1.1'] } },
    '403 services "web" is forbidden: Use of external IPs is denied by admission control',
  ],
  [
    'DenyServiceExternalIPs allows existing external IPs',
    'DenyServiceExternalIPs',
    { type: 'services', spec: { externalIPs: ['1.1.1.1'] }, before: { externalIPs: ['1.1.1.1', '2.2.2.2'] } },
    { externalIPs: ['1.1.1.1'] },
  ],
  [
    'LimitPodHardAntiAffinityTopology denies required anti-affinity by zone',
    'LimitPodHardAntiAffinityTopology',
    { spec: apart('zone') },
    '403 pods "web" is forbidden: affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey zone but only key kubernetes.io/hostname is allowed',
  ],
  [
    'LimitPodHardAntiAffinityTopology allows required anti-affinity by hostname',
    'LimitPodHardAntiAffinityTopology',
    { spec: apart('kubernetes.io/hostname') },
    apart('kubernetes.io/hostname'),
  ],
  [
    'ExtendedResourceToleration adds a toleration for each requested extended resource',
    'ExtendedResourceToleration',
    { spec: one({ resources: { requests: { cpu: '1', 'b.io/gpu': '1', 'a.io/tpu': '1' } } }) },
    {
      ...one({ resources: { requests: { cpu: '1', 'b.io/gpu': '1', 'a.io/tpu': '1' } } }),
      tolerations: ['a.io/tpu', 'b.io/gpu'].map((key) => ({ key, ...EXISTS, effect: 'NoSchedule' })),
    },
  ],
  [
    'PodNodeSelector merges the node selector of the namespace into the pod',
    'PodNodeSelector',
    { spec: { nodeSelector: { disk: 'ssd' } }, annotations: ZONE_A },
    { nodeSelector: { zone: 'a', disk: 'ssd' } },
    NODES,
  ],
  [
    'PodNodeSelector denies a node selector that conflicts with that of the namespace',
    'PodNodeSelector',
    { spec: { nodeSelector: { zone: 'b' } }, annotations: ZONE_A },
    '403 pods "web" is forbidden: pod node label selector conflicts with its namespace node label selector',
    NODES,
  ],
  [
    'PodNodeSelector denies a node selector outside the whitelist of the namespace',
    'PodNodeSelector',
    { spec: { nodeSelector: { cpu: 'fast' } }, annotations: ZONE_A },
    '403 pods "web" is forbidden: pod node label selector labels conflict with its namespace whitelist',
    NODES,
  ],
  [
    'PodTolerationRestriction adds the default tolerations of the cluster',
    'PodTolerationRestriction',
    { spec: one({}) },
    { ...one({}), tolerations: [MASTER] },
    TOLERATIONS,
  ],
  [
    'PodTolerationRestriction lets a namespace override the default tolerations',
    'PodTolerationRestriction',
    { spec: one({}), annotations: { [`${PREFIX}/defaultTolerations`]: '' } },
    one({}),
    TOLERATIONS,
  ],
  [
    'PodTolerationRestriction denies a toleration outside the whitelist',
    'PodTolerationRestriction',
    { spec: { ...one({}), tolerations: [{ key: 'gpu', ...EXISTS }] } },
    '500 pod tolerations (possibly merged with namespace default tolerations) conflict with its cluster whitelist',
    TOLERATIONS,
  ],
];

for (const [title, name, written, expected, configuration] of cases)
  test(title, async (t) => t.deepEqual(await using(name, configuration).write(written), expected));

test('EventRateLimit rejects events over the limit until its buckets refill', async (t) => {
  const limit = (type: string, burst: number) => ({ type, qps: 1, burst });
  const limits = [limit('Server', 3), limit('SourceAndObject', 1)];
  const form = { apiVersion: 'eventratelimit.admission.k8s.io/v1alpha1', kind: 'Configuration' };
  const { write, clock } = using('EventRateLimit', { ...form, limits });
  const about = (name: string) => write({ type: 'events', some: { involvedObject: { kind: 'Pod', name } } });
  t.deepEqual(await about('a'), {});
  t.is(await about('a'), '429 Too many requests: limit reached on type SourceAndObject for key Poda');
  t.deepEqual(await about('b'), {});
  t.is(await about('c'), '429 Too many requests: limit reached on type Server for key ');
  await clock.advance(1_000);
  t.deepEqual(await about('a'), {});
  t.is(await write({ spec: {} }), 'not looked at');
});

test('ImagePolicyWebhook allows or denies images, caches approvals and honours defaultAllow', async (t) => {
  const configured = (defaultAllow: boolean) =>
    using('ImagePolicyWebhook', { imagePolicy: { kubeConfigFile: 'file', allowTTL: 60, defaultAllow } });
  const { write, clock } = configured(false);
  const image = (name: string) => ({ spec: { containers: [{ name: 'a', image: name }] } });
  reviews = 0;
  t.deepEqual(await write(image('ours/web')), image('ours/web').spec);
  t.deepEqual(await write(image('ours/web')), image('ours/web').spec);
  t.is(reviews, 1);
  await clock.advance(60_000);
  await write(image('ours/web'));
  t.is(reviews, 2);
  t.is(
    await write(image('stranger/web')),
    '403 pods "web" is forbidden: image policy webhook backend denied one or more images: who is that?',
  );
  t.is(await write(image('nobody/web')), '403 pods "web" is forbidden: it is away');
  t.deepEqual(await configured(true).write(image('nobody/web')), image('nobody/web').spec);
  t.throws(() => using('ImagePolicyWebhook'), { message: /^ImagePolicyWebhook: imagePolicy.kubeConfigFile: Required/ });
});

test('every error in a plugin configuration is reported', (t) => {
  const open = (name: string, document: unknown) => () =>
    plugInChoice({
      enabled: [name],
      disabled: [],
      configurationOf: (one) => (one === name ? document : undefined),
      reviewsBy: () => judgeOfImages,
    });
  const form = { apiVersion: 'eventratelimit.admission.k8s.io/v1alpha1', kind: 'Configuration' };
  t.throws(open('EventRateLimit', { ...form, limits: [{ type: 'All', qps: 0, burst: 1 }] }), {
    message: `EventRateLimit: limits[0].qps: Invalid value: 0: must be positive
limits[0].type: Unsupported value: "All": supported values: "Namespace", "Server", "SourceAndObject", "User"`,
  });
  t.throws(open('EventRateLimit', undefined), {
    message: /^EventRateLimit: expected "apiVersion: eventratelimit/,
  });
  const security = { apiVersion: 'pod-security.admission.config.k8s.io/v1', kind: 'PodSecurityConfiguration' };
  const wrong = { ...security, defaults: { enforce: 'strict' }, exemptions: { namespaces: ['a', 'a', 'B'] } };
  t.throws(open('PodSecurity', wrong), {
    message:
      /^PodSecurity: defaults\.enforce: .*must be one of privileged, baseline, restricted\nexemptions\.namespaces\[1\]: Duplicate value: "a"\nexemptions\.namespaces\[2\]: Invalid value: "B"/,
  });
});
