/** `troupe volume` on a real node. The claims select their node themselves, so no containers are needed. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { type DeletedVolumeList, UNDELETE } from '../../../schemas/messages/deleted-volumes.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';

const why = await findSkipReason({ runtime: 'docker' });
const check = why ? test.skip : test;

const aClaim = (metadata: object, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', ...metadata },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Mi' } }, ...spec },
});

check(
  `an editor undeletes within its quota and its own namespace, and an administrator beyond${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    const k = troupe.kubectl.in('shop');
    const node: string = (await k.get('nodes')).items[0].metadata.name;
    const [admin, user] = [troupe.kubeconfig, path.join(troupe.dataDirectory, 'user.kubeconfig')];
    const volume = async (kubeconfig: string, line: string) =>
      (await runTroupe(['volume', ...line.split(' '), '--kubeconfig', kubeconfig])).stdout;
    const deleted = async (as: string) =>
      (JSON.parse(await volume(as, 'list --deleted -o json')) as DeletedVolumeList).items;
    const file = async () => path.join((await k.get('pv')).items[0].spec.local.path, 'rows');
    const createNamespace = async (role: string) => {
      await k.ok('create namespace shop');
      await k.ok('create serviceaccount dev');
      await k.ok(`create rolebinding dev --clusterrole ${role} --serviceaccount shop:dev`);
      const config = JSON.parse(await k.ok('config view --raw -o json'));
      config.users[0].user = { token: (await k.ok('create token dev')).trim() };
      config.contexts[0].context.namespace = 'shop';
      writeFileSync(user, JSON.stringify(config));
    };
    const apply = async (version: string) => {
      const annotations = { 'volume.kubernetes.io/selected-node': node, 'meta.helm.sh/release-name': 'shop' };
      const input = JSON.stringify(aClaim({ labels: { version }, annotations }));
      await k.ok('apply --server-side --field-manager helm -f -', { input });
      await k.ok('wait --for=jsonpath={.status.phase}=Bound pvc/data');
    };
    const remove = async (what: string) => {
      await k.ok(`delete ${what}`);
      await until(
        () => k.ok('get pv -o name'),
        (names) => names === '',
      );
    };

    await createNamespace('edit');
    await apply('1');
    await apply('2');
    writeFileSync(await file(), 'paid');
    t.regex(await volume(user, 'list'), /^shop\/data +Bound +pvc-\S+ +2Mi +standard /m);
    await remove('pvc data');
    await apply('empty');
    await t.throwsAsync(volume(user, 'undelete shop/data'), { message: /a claim of that name exists/ });
    await k.ok('annotate pvc data troupe.dev/work=data');
    await t.throwsAsync(volume(user, 'undelete shop/data'), { message: /there with troupe.dev\/hub-only=true/ });
    await k.ok('annotate pvc data troupe.dev/copy-of=sales');
    await t.throwsAsync(volume(user, 'undelete shop/data'), { message: /delete pvc -n shop sales --cascade=orphan/ });
    await remove('pvc data');
    await t.throwsAsync(volume(user, 'undelete shop/data'), { message: /was deleted 2 times/ });
    const [full, empty] = (await deleted(user)).map((item) => item.volume);
    await k.ok('create quota small --hard requests.storage=1Mi');
    await t.throwsAsync(volume(user, `undelete shop/data --volume ${full}`), { message: /quota/ });
    await k.ok('delete quota small');
    await volume(user, `undelete shop/data --volume ${full}`);
    t.is(readFileSync(await file(), 'utf8'), 'paid');
    t.like((await k.get('pvc data')).metadata, {
      labels: { version: '2' },
      annotations: { 'meta.helm.sh/release-name': 'shop' },
    });
    await apply('3'); // Conflicts unless the field manager was restored.
    await t.throwsAsync(volume(admin, 'purge shop/data'), { message: new RegExp(`would erase volume ${empty}`) });
    await volume(admin, 'purge shop/data --yes');

    await remove('namespace shop');
    await createNamespace('cluster-admin');
    t.deepEqual(await deleted(user), []);
    const target = `/troupe/v1/deleted-volumes?namespace=shop&node=${node}&volume=${full}-r1`;
    for (const verb of ['create -f /dev/null', 'delete'])
      t.regex(await troupe.kubectl.fails(`${verb} --raw ${target} --as system:serviceaccount:shop:dev`), /Forbidden/);
    await k.apply(aClaim({ annotations: { [UNDELETE]: `${node}/${full}-r1` } }, { volumeName: `${full}-r2` }));
    await until(
      () => k.ok('get events'),
      (events) => events.includes('the node has no deleted volume'),
    );
    await remove('pvc data');
    await t.throwsAsync(volume(admin, 'undelete shop/data'), { message: /it is from a deleted namespace/ });
    await volume(admin, 'undelete shop/data --from-deleted-namespace');
    t.is(readFileSync(await file(), 'utf8'), 'paid');
    const names = async () => readdirSync(path.join(troupe.dataDirectory, 'claimed-volumes')).join();
    await until(names, (left) => !left.includes(empty!), 60_000);
  },
);

check(
  `a volume that a restore has lost is a problem, and gets its claim back${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    const k = troupe.kubectl;
    const run = async (line: string) =>
      (await runTroupe([...line.split(' '), '--kubeconfig', troupe.kubeconfig])).stdout;
    const pathOf = (name: string) => path.join(troupe.dataDirectory, 'claimed-volumes', name);
    const problems = () => k.ok('get --raw /troupe/v1/problems');
    const node: string = (await k.get('nodes')).items[0].metadata.name;
    await k.apply(aClaim({ labels: { app: 'db' }, annotations: { 'volume.kubernetes.io/selected-node': node } }));
    await k.ok('wait --for=jsonpath={.status.phase}=Bound pvc/data');
    mkdirSync(pathOf('default_data_pvc-lost'));
    writeFileSync(pathOf('default_data_pvc-lost/rows'), 'paid');
    t.regex(
      await until(problems, (text) => text.includes('UnknownVolumes')),
      /claims were default\/data\..*undelete default\/data --volume pvc-lost/,
    );
    const target = `/troupe/v1/deleted-volumes?namespace=default&node=${node}&unknown=true`;
    const bound: string = (await k.get('pvc data')).spec.volumeName;
    t.regex(await k.fails(`delete --raw ${target}&volume=${bound}`), /belongs to a PersistentVolume/);
    await k.ok('create rolebinding dev --clusterrole admin --user dev');
    t.notRegex(await k.ok(`get --raw ${target} --as dev`), /pvc-lost/);
    await t.throwsAsync(run('volume purge default/data --yes'), { message: /was never deleted/ });
    await k.ok('delete pvc data');
    await until(
      () => k.ok('get pv -o name'),
      (names) => names === '',
    );
    await run('volume undelete default/data --volume pvc-lost');
    t.is(readFileSync(path.join((await k.get('pv')).items[0].spec.local.path, 'rows'), 'utf8'), 'paid');
    t.like(await k.get('pvc data'), { metadata: { labels: { app: 'db' } }, status: { capacity: { storage: '2Mi' } } });
    t.notRegex(await problems(), /UnknownVolumes/);
    mkdirSync(pathOf('default_old_pvc-old'));
    await run('volume purge default/old --volume pvc-old --yes');
    t.false(existsSync(pathOf('default_old_pvc-old')));
  },
);
