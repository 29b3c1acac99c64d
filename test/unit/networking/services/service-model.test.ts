/**
 * Set TROUPE_SERVICE_CLUSTERS=20000 to check 20,000 clusters, which takes a few seconds longer. The seeds are fixed.
 */
import test from 'ava';
import type { Frontend } from '../../../../networking/services/frontends.js';
import { generatedPolicies } from '../../../harness/service-model/generated-policies.js';
import { generatedCluster, OUTSIDER } from '../../../harness/service-model/generated-services.js';
import { attemptOf, guardedQuestions } from '../../../harness/service-model/guarded-model.js';
import { productFrontends } from '../../../harness/service-model/product-frontends.js';
import { expected, type Expected, type Question, questionsOf } from '../../../harness/service-model/slow-model.js';
import { rulesOfCluster } from '../../../reference/model/policy-rules.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';

const CLUSTERS = Number(process.env['TROUPE_SERVICE_CLUSTERS'] ?? 2_000);

/** The outcome of a connection according to the given frontends. */
function answered(fronts: readonly Frontend[], { address, port, from, source }: Question): Expected {
  const front = fronts.find((one) => one.address === address && one.port === port);
  if (!front) return 'not ours';
  if (front.sources && !front.sources.some((range) => isIn(source, range))) return 'dropped';
  const ends = from === 'inside' && front.endsFromInside?.length ? front.endsFromInside : front.ends;
  if (ends.length > 0) return ends.map((end) => `${end.address}:${end.port}`).sort();
  return front.whenEmpty === 'drop' ? 'dropped' : 'refused';
}

const isIn = (address: string, range: string): boolean => {
  const [base = '', bits] = range.split('/');
  const numberOf = (text: string) => text.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0);
  const size = 2 ** (32 - Number(bits));
  return Math.floor(numberOf(address) / size) === Math.floor(numberOf(base) / size);
};

test(`each address in ${CLUSTERS} generated clusters is routed as in a reference model of Kubernetes`, (t) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= CLUSTERS; seed++) {
    const cluster = generatedCluster(new SeededRandom(seed));
    const fronts = productFrontends(cluster);
    for (const question of questionsOf(cluster, { inside: '10.200.0.250', outside: OUTSIDER })) {
      const [wanted, found] = [expected(cluster, question), answered(fronts, question)];
      seen.add(typeof wanted === 'string' ? wanted : 'served');
      if (JSON.stringify(wanted) !== JSON.stringify(found))
        return t.deepEqual(found, wanted, `seed ${seed}: ${JSON.stringify({ question, cluster })}`);
    }
  }
  t.deepEqual([...seen].sort(), ['dropped', 'not ours', 'refused', 'served'], 'every kind of outcome occurred');
});

test(`with generated policies, clients in ${CLUSTERS} clusters reach the endpoints that the model allows`, (t) => {
  const counts = { open: 0, closed: 0 };
  for (let seed = 1; seed <= CLUSTERS; seed++) {
    const [cluster, policies] = [generatedCluster(new SeededRandom(seed)), generatedPolicies(seed)];
    const [fronts, passes] = [productFrontends(cluster), rulesOfCluster(policies)];
    for (const { question, wanted, isOfService } of guardedQuestions(cluster, policies)) {
      const ends = isOfService ? answered(fronts, question) : [`${question.address}:${question.port}`];
      const isOpen = (end: string) => {
        const attempt = attemptOf(policies, question.source, end);
        return !attempt || passes(attempt);
      };
      const open = typeof ends === 'string' ? ends : ends.filter(isOpen);
      counts.open += wanted.open.length;
      counts.closed += wanted.closed.length;
      if (JSON.stringify(wanted.open) !== JSON.stringify(open))
        return t.deepEqual(open, wanted.open, `seed ${seed}: ${JSON.stringify({ question, cluster, policies })}`);
    }
  }
  const share = counts.open / (counts.open + counts.closed);
  t.true(share > 0.2 && share < 0.8, `${share}: both answers must be common`);
});
