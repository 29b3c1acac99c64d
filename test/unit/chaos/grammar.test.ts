/** The grammar of faults, and which pods it selects. */
import test from 'ava';
import { NAME_LABEL } from '../../../schemas/federation/cluster-profile.js';
import { actionText, type PodKill } from '../../../chaos/actions.js';
import { faultTable, faultVerbs } from '../../../chaos/fault-table.js';
import { parseAction } from '../../../chaos/parse-action.js';
import { selectPods } from '../../../chaos/select-pods.js';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';

test("every example in a fault's help is a valid step, which is parsed again as it is formatted", (t) => {
  for (const verb of faultVerbs)
    for (const example of faultTable[verb].examples) {
      const action = parseAction(`troupe chaos ${verb} ${example}`);
      t.deepEqual(parseAction(actionText(action)), action);
    }
});

test('the spellings of kubectl and of a shell mean the same fault', (t) => {
  for (const [text, spellings] of Object.entries({
    'kill pod db-0': ['kill pod/db-0', 'kill po db-0', `"kill" 'pod' db\\-0`],
    'kill deployment/web': ['kill deploy web', 'kill deployments.apps/web', 'kill Deployment/web'],
    'kill pods -l a=b -n shop': [
      'kill -nshop pods -la=b',
      'kill pods --selector=a=b --namespace shop',
      'kill pods -l=a=b -n=shop',
    ],
    "kill pods -l 'a in (b, c)'": ['kill pods -l "a in (b, c)"'],
    'kill actor auctioneer/main': ['kill actor/auctioneer/main'],
    'kill shard pods#*': ["kill 'shard/pods#*'"],
    'cut-off site a --for 1m': ['cut-off --for=60s site/a'],
    'kill gateway': [],
  }))
    for (const spelling of [text, ...spellings]) t.is(actionText(parseAction(spelling)), text, spelling);
});

test('a fault with an unclear target, or a flag that would have no effect, is refused', (t) => {
  for (const [line, message] of Object.entries({
    'kill pods': /name the pods/,
    'kill pod/': /one TYPE\/NAME/,
    'kill pod/a pod/b': /one TYPE\/NAME/,
    "kill pods -l ''": /-l needs a label selector/,
    'kill pods -l a=b -l c=d': /repeated; write --selector a=b,c=d/,
    'kill pod a -n': /-n must be the name of a namespace/,
    'kill pod a --one=false': /takes no value/,
    'kill pod deployment/web -n shop': /NAMESPACE\/POD.*deployment\/web --one/,
    'kill deployment/*': /name one deployment/,
    "kill pod 'a": /quote ' is not closed/,
    'kill actor': /name the actor/,
    'kill host h1 -n shop': /--namespace applies only to pods/,
    'kill host -l a=b': /-l applies only to/,
    'kill node/a': /use power-off/,
    'power-off site/a --for 1s': /cannot power-off "site": use node$/,
    'cut-off node/a --for 0s': /at least 1s/,
    'pause host a --for -1s': /is not a duration/,
  }))
    t.throws(() => parseAction(line), { message }, line);
});

const anObject = (name: string, owner = '') => ({
  metadata: { name, uid: name, ownerReferences: [{ uid: owner }] },
  spec: { selector: { matchLabels: { app: 'web' } } },
});
const objects: Readonly<Record<string, unknown>> = {
  'shop/deployments/web': anObject('web'),
  'shop/replicasets': { items: [anObject('web-1', 'web'), anObject('canary-1', 'canary')] },
  'shop/pods': {
    items: [anObject('canary-1-a', 'canary-1'), anObject('web-1-a', 'web-1'), anObject('web-1-b', 'web-1')],
  },
  'hub/deployments/web': anObject('web'),
  'hub/replicasets': { items: [] },
  'hub/pods': { items: [{ metadata: { name: 'web-1-a', annotations: { [NAME_LABEL]: 'eu' } } }] },
  'deployment/pods': { items: [anObject('app'), anObject('web')] },
};

async function select(target: string): Promise<string[]> {
  const get = async (where: string) =>
    objects[where.split('/namespaces/')[1]!] ?? Promise.reject(new ServerError({ code: 404, message: 'not found' }));
  const action = parseAction(`kill ${target}`) as PodKill;
  const pods = await selectPods({ get } as Pick<ClusterClient, 'get'>, 'shop', action, { next: () => 0 });
  return pods.map(({ metadata }) => metadata.name);
}

test('a workload selects its own pods, and not those of another with the same labels', async (t) => {
  t.deepEqual(await select('deployment/web'), ['web-1-a', 'web-1-b']);
  t.deepEqual(await select('deployment/web --one'), ['web-1-a']);
  await t.throwsAsync(select('deployment/app'), { message: /not found/ });
});

test('a workload whose pods run in members is refused with that cause', async (t) => {
  await t.throwsAsync(select('deployment/web -n hub'), { message: /federated namespace hub.*member, such as eu$/ });
});

test('`pod A/B` is a namespace and a pod, and is refused if it is also a workload', async (t) => {
  t.deepEqual(await select('pod deployment/app'), ['app']);
  await t.throwsAsync(select('pod deployment/web'), { message: /"deployment\/web --one" or "pod web -n deployment"$/ });
  t.deepEqual(await select('pod web -n deployment'), ['web']);
});

test('a repeated --node means all of the nodes', (t) => {
  t.deepEqual(
    parseAction('isolate pod a --for 5s --node m1 --node m2'),
    parseAction('isolate pod a --for 5s --node m1,m2'),
  );
});
