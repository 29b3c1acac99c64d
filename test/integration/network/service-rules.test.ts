/**
 * Loads the rules of generated clusters into a real kernel, and compares real connections with a slow reference model
 * of Kubernetes. Set TROUPE_KERNEL_CLUSTERS=500 to test more clusters.
 */
import { setTimeout as pause } from 'node:timers/promises';
import test from 'ava';
import type { Frontend } from '../../../networking/services/frontends.js';
import { generatedPolicies } from '../../harness/service-model/generated-policies.js';
import { generatedCluster, OUTSIDER, POD } from '../../harness/service-model/generated-services.js';
import { KernelNode, NOBODY, whyNoKernel } from '../../harness/service-model/kernel-node.js';
import { productFrontends } from '../../harness/service-model/product-frontends.js';
import { type Guarded, guardedQuestions } from '../../harness/service-model/guarded-model.js';
import { expected, type Expected, questionsOf } from '../../harness/service-model/slow-model.js';
import { withIpv6 } from '../../harness/service-model/with-ipv6.js';
import { slowness } from '../../harness/deadlines.js';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';

const isIpvs = process.env['TROUPE_SERVICE_DRIVER'] === 'ipvs';
const CLUSTERS = Number(process.env['TROUPE_KERNEL_CLUSTERS'] ?? 30);
/** How long to wait for a packet that should be dropped, and the longer wait for one that should be answered. */
const [DROPPED_MS, ANSWER_MS] = [250, 10_000];

/** The response to a more recent packet may still be in flight. */
const UNANSWERED_MS = 2_100;

const why = whyNoKernel();
/** Each test has its own namespaces, and spends most of its time waiting for responses that must not arrive. */
const withKernel = why ? test.skip : test;
const title = (what: string) => (why ? `${what} (skipped: ${why})` : what);

const isAs = (said: string, wanted: Expected): boolean =>
  typeof wanted === 'string' ? said === wanted : wanted.includes(said);

withKernel(title(`connections are routed as in Kubernetes, in ${CLUSTERS} generated clusters`), async (t) => {
  const node = await KernelNode.open();
  t.teardown(() => node.end());
  let asked = 0;
  for (let seed = 1; seed <= CLUSTERS; seed++) {
    const cluster = generatedCluster(new SeededRandom(seed));
    const inFamily = seed % 3 === 0 && !isIpvs ? withIpv6 : <Told>(told: Told) => told;
    await node.load(inFamily(productFrontends(cluster)));
    const questions = questionsOf(cluster, { inside: POD, outside: OUTSIDER });
    await Promise.all(
      questions.map(async (question) => {
        const { from, address, port } = question;
        const wanted = inFamily(expected(cluster, question));
        if (wanted === 'not ours') return;
        const said = await node.dial(from, inFamily(address), port, wanted === 'dropped' ? DROPPED_MS : ANSWER_MS);
        asked++;
        if (!isAs(said, wanted)) t.fail(`seed ${seed}: ${JSON.stringify({ question, wanted, said, cluster })}`);
      }),
    );
  }
  t.true(asked > 5 * CLUSTERS, `${asked} connections`);
});

/**
 * The kernel picks the endpoint, so a Service with denied endpoints may stay silent, but no denied endpoint may
 * respond.
 */
const isAsGuarded = (said: string, { open, closed }: Guarded): boolean =>
  said === 'dropped' ? closed.length > 0 : open.includes(said);

withKernel(
  title(`NetworkPolicies allow the same traffic as in Kubernetes, in ${CLUSTERS} generated clusters`),
  async (t) => {
    const node = await KernelNode.open();
    t.teardown(() => node.end());
    const counts = { 'answered by a Service': 0, 'dropped behind a Service': 0, answered: 0, dropped: 0 };
    for (let seed = 1; seed <= CLUSTERS; seed++) {
      const [cluster, policies] = [generatedCluster(new SeededRandom(seed)), generatedPolicies(seed)];
      const inFamily = seed % 3 === 0 && !isIpvs ? withIpv6 : <Told>(told: Told) => told;
      await node.load(inFamily(productFrontends(cluster)));
      await node.guard({ ...policies, pods: inFamily(policies.pods), policies: inFamily(policies.policies) });
      await Promise.all(
        guardedQuestions(cluster, policies).map(async ({ question, wanted, isOfService }) => {
          const { from, address, port } = question;
          // Otherwise, on a slow machine, a response that should have been blocked would arrive too late to be noticed.
          const waitMs = slowness * (wanted.closed.length > 0 ? DROPPED_MS : ANSWER_MS);
          const said = await node.dial(from, inFamily(address), port, waitMs);
          if (said === 'dropped') counts[isOfService ? 'dropped behind a Service' : 'dropped']++;
          else counts[isOfService ? 'answered by a Service' : 'answered']++;
          if (!isAsGuarded(said, inFamily(wanted)))
            t.fail(`seed ${seed}: ${JSON.stringify({ question, wanted, said, cluster, policies })}`);
        }),
      );
    }
    t.log(counts);
    for (const [what, count] of Object.entries(counts)) t.true(count > 0, `none was ${what}`);
  },
);

withKernel(title('a UDP client whose pod was removed is routed to the remaining pod'), async (t) => {
  const node = await KernelNode.open();
  t.teardown(() => node.end());
  const to = (end: string): Frontend => ({
    kind: 'clusterIP',
    address: '10.96.0.10',
    protocol: 'UDP',
    port: 53,
    ends: [{ address: end, port: 9_001 }],
    whenEmpty: 'refuse',
  });
  const ask = () => node.askByUdp('10.96.0.10', 53, 40_000);
  await node.load([to('10.200.0.10')]);
  t.is(await ask(), '10.200.0.10:9001');
  await node.load([to('10.200.0.11')]);
  if (isIpvs) t.is(await node.endFlows([to('10.200.0.11')]), 0, 'IPVS has already removed the flows');
  else {
    t.is(await ask(), '10.200.0.10:9001', 'conntrack keeps the flow on its original endpoint');
    t.is(await node.endFlows([to('10.200.0.11')]), 1);
  }
  t.is(await ask(), '10.200.0.11:9001');
  t.is(await node.endFlows([to('10.200.0.11')]), 0, 'flows to current endpoints are kept');
});

withKernel(
  title('a TCP client that a removed pod never answered reaches another pod from the same source port'),
  async (t) => {
    const node = await KernelNode.open();
    t.teardown(() => node.end());
    const to = (address: string): Frontend => ({
      kind: 'clusterIP',
      address: '10.96.0.10',
      protocol: 'TCP',
      port: 80,
      ends: [{ address, port: 9_001 }],
      whenEmpty: 'refuse',
    });
    const ask = (waitMs: number) => node.dial('inside', '10.96.0.10', 80, waitMs, 40_000);
    await node.load([to(NOBODY)]);
    t.is(await ask(DROPPED_MS), 'dropped');
    await node.load([to('10.200.0.11')]);
    if (!isIpvs) t.is(await ask(DROPPED_MS), 'dropped', 'conntrack keeps the flow on its original endpoint');
    await pause(UNANSWERED_MS);
    const ended = await node.endFlows([], [`${NOBODY}:9001`]);
    if (!isIpvs) t.is(ended, 1);
    t.is(await ask(ANSWER_MS), '10.200.0.11:9001');
  },
);
