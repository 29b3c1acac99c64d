/** Operators against a real API server, under the permissions that their definitions yield. */
import { ConfigMap, kind, Namespace, operator, resource, Secret, ServiceAccount, s } from '../../../../sdk/index.js';
import type { ApiTransport } from '../../../../client/transport/api-transport.js';
import { controllerRef } from '../../../../schemas/meta/object.js';
import { until, waitFor } from '../../../harness/deadlines.js';
import { type ExtensionStage, onExtensionStage } from './extension-stage.js';

const check = onExtensionStage();

const Site = resource('example.dev/v1', 'Site', {
  spec: s.object({
    pages: s.record(s.string(), { default: {} }),
    seconds: s.number({ default: 3_600 }),
    style: s.object({ theme: s.enum(['light', 'dark'], { default: 'light' }) }, { default: {} }),
  }),
  status: s.object({ note: s.string() }),
});

const pagesOperator = ({ namespace }: ExtensionStage) =>
  operator(Site, {
    name: 'site',
    namespaces: [namespace],
    owns: [ConfigMap],
    reconcile: ({ spec }, { children, timer }) => ({
      children: Object.entries(spec.pages).map(([name, text]) => ConfigMap.of(name, { data: { [text]: '' } })),
      status: {
        note: timer('age', spec.seconds ? { seconds: spec.seconds } : { days: 400 })
          ? 'old'
          : [...children(ConfigMap).keys()].join(),
      },
    }),
  });

const hasNote = (note: string) => (site: Record<string, { note?: string }>) => site['status']?.note === note;

check('children are created, updated, restored and pruned, and the status follows them', async (t, stage) => {
  await stage.start(pagesOperator(stage));
  const site = await stage.create(Site, Site.of('shop', { spec: { pages: { a: 'one', b: 'two' } } }));
  await stage.until(Site, 'shop', hasNote('a,b'));
  t.like((await stage.get(ConfigMap, 'a'))!.metadata.ownerReferences![0], { uid: site.metadata.uid, controller: true });

  await stage.patch(ConfigMap, 'a', { data: { one: 'edited', foreign: 'kept' } });
  await stage.until(ConfigMap, 'a', ({ data }) => data.one === '');
  await stage.patch(ConfigMap, 'a', { metadata: { labels: null } });
  await stage.until(ConfigMap, 'a', ({ metadata }) => metadata.labels);
  await stage.delete(ConfigMap, 'b');
  await stage.until(ConfigMap, 'b');

  await stage.patch(Site, 'shop', { spec: { pages: { a: 'three', b: null } } });
  await stage.until(Site, 'shop', ({ status }) => status.observedGeneration === 2 && status.note === 'a');
  t.is(await stage.get(ConfigMap, 'b'), undefined);
  t.deepEqual((await stage.get(ConfigMap, 'a'))!['data'], { three: '', foreign: 'kept' });
});

check('nested defaults apply to an object without a spec', async (t, stage) => {
  await stage.start(pagesOperator(stage));
  const site = await stage.create(Site, Site.of('bare', {} as never));
  t.deepEqual(site['spec'], { pages: {}, seconds: 3_600, style: { theme: 'light' } });
});

check('a run that changes nothing writes nothing, even with a timer of more than a year', async (t, stage) => {
  const pages = pagesOperator(stage);
  const seen: unknown[] = [];
  const { writes } = await stage.start({
    ...pages,
    reconcile: (site, context) => (seen.push(site.metadata.labels?.['touch']), pages.reconcile(site, context)),
  });
  await stage.create(Site, Site.of('shop', { spec: { pages: { a: 'one' }, seconds: 0 } }));
  await stage.until(Site, 'shop', hasNote('a'));
  writes.length = 0;
  for (const touch of ['1', '2']) {
    await stage.patch(Site, 'shop', { metadata: { labels: { touch } } });
    await waitFor(() => seen.includes(touch));
  }
  t.deepEqual(writes, []);
});

check("an object that has a child's name is not taken over, and an Event reports it", async (t, stage) => {
  await stage.start(pagesOperator(stage));
  const foreign = await stage.create(ConfigMap, ConfigMap.of('taken', { data: { mine: '' } }));
  await stage.create(Site, Site.of('shop', { spec: { pages: { taken: 'one' } } }));
  const [event] = await until(
    () => stage.cluster.list(kind('v1', 'Event'), { namespace: stage.namespace }),
    (events) => events.length > 0,
  );
  t.like(event, { reason: 'ReconcileFailed', involvedObject: { kind: 'Site', name: 'shop' } });
  t.regex(event!['message'], /^ConfigMap \S+\/taken exists and does not belong to this Site$/);
  t.deepEqual(await stage.get(ConfigMap, 'taken'), foreign);
  t.deepEqual(Object.keys((await stage.get(Site, 'shop'))!['status']), ['timers']);
});

check('a timer keeps its start when another process takes over, and follows a changed duration', async (t, stage) => {
  const first = await stage.start(pagesOperator(stage));
  await stage.create(Site, Site.of('shop', { spec: {} }));
  const { timers } = (await stage.until(Site, 'shop', hasNote('')))['status'];
  const second = await stage.start(pagesOperator(stage));
  await waitFor(() => second.isReady);
  await first.stop();
  await stage.patch(Site, 'shop', { spec: { seconds: (Date.now() - Date.parse(timers.age)) / 1_000 + 3 } });
  t.deepEqual((await stage.until(Site, 'shop', hasNote('old')))['status'].timers, timers);
});

check('a change of something that was read runs the reader again, also if it did not exist', async (t, stage) => {
  await stage.start(
    operator(Site, {
      name: 'site',
      namespaces: [stage.namespace],
      reads: [Secret],
      reconcile: (_, { get, list }) => ({
        status: {
          note: `${get(Secret, 'key')?.data?.['a']} ${list(Secret, { matchLabels: { extra: 'yes' } }).length}`,
        },
      }),
    }),
  );
  await stage.create(Site, Site.of('shop', { spec: {} }));
  await stage.until(Site, 'shop', hasNote('undefined 0'));
  await stage.create(Secret, Secret.of('key', { data: { a: 'YQ==' } }));
  await stage.until(Site, 'shop', hasNote('YQ== 0'));
  await stage.create(Secret, Secret.of('other', { metadata: { labels: { extra: 'yes' } } }));
  t.truthy(await stage.until(Site, 'shop', hasNote('YQ== 1')));
});

check('each run sees the status and the objects that the previous one wrote', async (t, stage) => {
  await stage.start(
    operator(Site, {
      name: 'site',
      namespaces: [stage.namespace],
      owns: [ConfigMap],
      writes: [ConfigMap],
      async reconcile({ status }, { children, client, owner }) {
        const [note, metadata] = [status?.note ?? '', { generateName: 'page-', ownerReferences: [owner] }];
        if (children(ConfigMap).size < 10) await client.create(ConfigMap.of('', { metadata }));
        return { status: { note: note.length < 20 ? `${note}.` : note } };
      },
    }),
  );
  await stage.create(Site, Site.of('shop', { spec: {} }));
  await stage.until(Site, 'shop', hasNote('.'.repeat(20)));
  t.is(
    (await stage.cluster.list(ConfigMap, { namespace: stage.namespace, labels: 'troupe.dev/managed-by' })).length,
    10,
  );
});

check('a finalizer holds an object until its cleanup succeeds, and goes when finalize is dropped', async (t, stage) => {
  const calls: string[] = [];
  const plain = pagesOperator(stage);
  const cleaning = await stage.start({
    ...plain,
    finalize({ metadata }) {
      if (calls.push(metadata.name) === 1) throw new Error('the provider is down');
      return [{ requeueAfter: { seconds: 0 } }, { requeuAfter: {} }, false][calls.length - 2] as never;
    },
  });
  for (const name of ['deleted', 'kept']) {
    await stage.create(Site, Site.of(name, { spec: {} }));
    t.deepEqual((await stage.until(Site, name, hasNote(''))).metadata.finalizers, ['extensions.troupe.dev/site']);
  }
  await stage.delete(Site, 'deleted');
  await stage.untilGone(Site, 'deleted');
  t.deepEqual(calls.slice(0, 5), Array(5).fill('deleted'));
  await cleaning.stop();
  await stage.start(plain);
  await stage.until(Site, 'kept', ({ metadata }) => !metadata.finalizers?.length);
});

check('an operator of a cluster-scoped built-in kind has children in namespaces, and timers', async (t, stage) => {
  await stage.start(
    operator(Namespace, {
      name: 'tenant',
      owns: [ServiceAccount, Secret],
      reconcile({ metadata: { name, labels } }, { children, timer }) {
        if (name !== stage.namespace || !timer('grace', { seconds: 1 })) return;
        const metadata = { namespace: name };
        const stringData = { [labels?.['key'] ?? 'first']: 'text' };
        const secrets = children(ServiceAccount).has(`${name}/robot`)
          ? [Secret.of('key', { metadata, stringData })]
          : [];
        return { children: [ServiceAccount.of('robot', { metadata }), ...secrets] };
      },
    }),
  );
  await stage.until(Secret, 'key');
  const { metadata } = await stage.patch(Namespace, stage.namespace, { metadata: { labels: { key: 'second' } } });
  t.regex(metadata.annotations!['timers.troupe.dev/tenant']!, /^{"grace":"/);
  t.deepEqual((await stage.until(Secret, 'key', ({ data }) => data.second))['data'], { second: btoa('text') });
});

check('a child that is returned as it was read is left alone, and copied metadata is harmless', async (t, stage) => {
  await stage.create(Secret, Secret.of('source', { metadata: { labels: { team: 'a' } } }));
  let count = 0;
  const { writes } = await stage.start(
    operator(Site, {
      name: 'site',
      namespaces: [stage.namespace],
      reads: [Secret],
      owns: [Secret],
      reconcile(_, { children, get }) {
        const fields = { metadata: get(Secret, 'source')!.metadata, stringData: { password: String(++count) } };
        const kept = children(Secret).get('copy');
        return { children: [kept ?? Secret.of('copy', fields)], status: { note: kept ? 'kept' : 'new' } };
      },
    }),
  );
  await stage.create(Site, Site.of('shop', { spec: {} }));
  await stage.until(Site, 'shop', hasNote('kept'));
  t.like(await stage.get(Secret, 'copy'), { metadata: { labels: { team: 'a' } }, data: { password: btoa('1') } });
  t.is(writes.filter((write) => write.includes('/secrets/')).length, 1);
});

check("an orphaned child is adopted, but not another extension's child", async (t, stage) => {
  const site = await stage.create(Site, Site.of('shop', { spec: { pages: { orphan: 'one', other: 'two' } } }));
  const [ownerReferences, label] = [[controllerRef(site)], 'troupe.dev/managed-by'];
  await stage.create(ConfigMap, ConfigMap.of('orphan', { metadata: { labels: { [label]: 'site' } } }));
  const other = await stage.create(
    ConfigMap,
    ConfigMap.of('other', { metadata: { labels: { [label]: 'other' }, ownerReferences } }),
  );
  const { problems } = await stage.start(pagesOperator(stage));
  t.like(await stage.until(ConfigMap, 'orphan', ({ data }) => data), { metadata: { ownerReferences } });
  await waitFor(() => problems.some((problem) => problem.endsWith('is managed by the extension other')));
  t.deepEqual(await stage.get(ConfigMap, 'other'), other);
});

check("an edit during a run keeps that run's status and period, unless it changed the status", async (t, stage) => {
  const runs: string[] = [];
  await stage.start(
    operator(Site, {
      name: 'site',
      namespaces: [stage.namespace],
      async reconcile({ metadata: { name } }, { every }) {
        if (!every('backup', { hours: 1 })) return;
        const isFirst = !runs.includes(name);
        runs.push(name);
        const live = await stage.patch(Site, name, { metadata: { labels: { run: String(runs.length) } } });
        const withStatus = { ...live, status: { note: 'newer' } };
        if (name === 'status' && isFirst) await stage.cluster.objects.replace(Site, withStatus, '/status');
        return { status: { note: isFirst ? 'first' : 'second' } };
      },
    }),
  );
  for (const [name, note] of Object.entries({ label: 'first', status: 'second' })) {
    await stage.create(Site, Site.of(name, { spec: {} }));
    await stage.until(Site, name, hasNote(note));
  }
  t.is(runs.filter((name) => name === 'label').length, 1);
});

/** Holds back the watch events of one resource, and can act before or after a request. */
class Faults {
  onRequest = <T>(_method: string, _path: string, send: () => Promise<T>): Promise<T> => send();
  #held: (() => void)[] | undefined;

  constructor(private readonly plural: string) {}

  hold(): void {
    this.#held = [];
  }

  release(): void {
    for (const deliver of this.#held!) deliver();
    this.#held = undefined;
  }

  readonly intercept = (api: ApiTransport): ApiTransport => ({
    json: (method, path, call) => this.onRequest(method, path, () => api.json(method, path, call)),
    watch: (path, onEvent, signal) =>
      api.watch(
        path,
        (event) =>
          this.#held && path.includes(`/${this.plural}?`) ? void this.#held.push(() => onEvent(event)) : onEvent(event),
        signal,
      ),
  });
}

check('an object that appears just before a child is created is not taken over', async (t, stage) => {
  const faults = new Faults('configmaps');
  faults.onRequest = async (method, path, send) => {
    if (method === 'PATCH' && path.includes('/configmaps/')) await stage.create(ConfigMap, ConfigMap.of('a', {}));
    return send();
  };
  const { problems } = await stage.start(pagesOperator(stage), faults.intercept);
  await stage.create(Site, Site.of('shop', { spec: { pages: { a: 'one' } } }));
  await waitFor(async () => problems.length > 0 || (await stage.get(ConfigMap, 'a'))?.['data']);
  t.is((await stage.get(ConfigMap, 'a'))!.metadata.ownerReferences, undefined);
});

check('a child is not created for an owner that only the cache still has', async (t, stage) => {
  const pages = pagesOperator(stage);
  let isDeleted = false;
  const running = await stage.start({
    ...pages,
    async reconcile(site, context) {
      await stage.delete(Site, 'shop');
      isDeleted = true;
      return pages.reconcile(site, context);
    },
  });
  await stage.create(Site, Site.of('shop', { spec: { pages: { a: 'one' } } }));
  await waitFor(() => isDeleted);
  await running.stop();
  t.deepEqual(running.writes, []);
});

check('after a lost response, a child that the cache lacks is not overwritten', async (t, stage) => {
  const faults = new Faults('secrets');
  let [count, reads] = [0, 0];
  faults.onRequest = async (method, path, send) => {
    if (method === 'GET' && path.includes('/secrets/')) reads++;
    const response = await send();
    if (method === 'PATCH' && path.includes('/secrets/') && count === 1) throw new Error('connection reset');
    return response;
  };
  faults.hold();
  const generated = () => Secret.of('key', { stringData: { password: String(++count) } });
  await stage.start(
    operator(Site, {
      name: 'site',
      namespaces: [stage.namespace],
      owns: [Secret],
      reconcile: (_, { children }) => ({
        children: [children(Secret).get('key') ?? generated()],
        status: { note: '' },
      }),
    }),
    faults.intercept,
  );
  await stage.create(Site, Site.of('shop', { spec: {} }));
  await waitFor(() => reads >= 2);
  faults.release();
  await stage.until(Site, 'shop', hasNote(''));
  t.deepEqual((await stage.get(Secret, 'key'))!['data'], { password: btoa('1') });
});

check('a run does not see what an earlier one deleted, and a UID spares a newer object', async (t, stage) => {
  const faults = new Faults('configmaps');
  await stage.create(ConfigMap, ConfigMap.of('doomed', {}));
  await stage.create(ConfigMap, ConfigMap.of('newer', {}));
  faults.hold();
  let deletions = 0;
  await stage.start(
    operator(Site, {
      name: 'site',
      namespaces: [stage.namespace],
      reads: [ConfigMap],
      writes: [ConfigMap],
      async reconcile(_, { get, client }) {
        const doomed = get(ConfigMap, 'doomed');
        if (!doomed) return { status: { note: 'done' } };
        await client.delete(ConfigMap, { name: 'newer', uid: doomed.metadata.uid });
        await client.delete(ConfigMap, doomed.metadata);
        return { status: { note: `deleted ${++deletions}` } };
      },
    }),
    faults.intercept,
  );
  await stage.create(Site, Site.of('shop', { spec: {} }));
  await stage.until(Site, 'shop', ({ status }) => status?.note);
  t.truthy(await stage.get(ConfigMap, 'newer'));
  faults.release();
  await stage.until(Site, 'shop', hasNote('done'));
  t.is(deletions, 1);
});

check('each mistake in a result is reported, and other objects are still reconciled', async (t, stage) => {
  const results: Record<string, [unknown, RegExp]> = {
    field: [{ childs: [] }, /unknown field "childs"/],
    kind: [{ children: [Secret.of('a', {})] }, /kind Secret: add it to owns/],
    twice: [{ children: [ConfigMap.of('a', {}), ConfigMap.of('a', {})] }, /returned twice/],
    elsewhere: [{ children: [ConfigMap.of('a', { metadata: { namespace: 'default' } })] }, /in its owner's namespace/],
    path: [{ children: [ConfigMap.of('../secrets/a', {})] }, /is not a valid name/],
    child: [{ children: [ConfigMap.of('a', { daat: {} } as never)] }, /daat/],
    status: [{ status: { ntoe: '' } }, /status\.ntoe/],
    delete: [{ delete: true }, /set deletes/],
    text: [{ delete: 'false' }, /delete must be true or false/],
    number: [{ status: 5 }, /status must be an object/],
    again: [{ requeueAfter: { minutes: undefined } }, /requeueAfter must be a duration/],
  };
  const { problems } = await stage.start({
    ...pagesOperator(stage),
    reconcile: ({ metadata }) => (results[metadata.name]?.[0] ?? { status: { note: 'fine' } }) as never,
  });
  for (const name of [...Object.keys(results), 'good']) await stage.create(Site, Site.of(name, { spec: {} }));
  await stage.until(Site, 'good', hasNote('fine'));
  for (const [, pattern] of Object.values(results))
    await waitFor(() => problems.some((problem) => pattern.test(problem)), String(pattern));
  t.is(await stage.get(ConfigMap, 'a'), undefined);
});

check('the operator keeps working when its CRD is changed, or deleted and created again', async (t, stage) => {
  const { cluster } = stage;
  const Crd = kind('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { namespaced: false });
  const Note = resource('example.dev/v1', 'Note', { spec: s.object({}), status: s.object({ note: s.string() }) });
  await stage.start(
    operator(Note, { name: 'note', reconcile: ({ metadata }) => ({ status: { note: metadata.name } }) }),
  );
  const { spec, metadata } = await stage.patch(Crd, 'notes.example.dev', { spec: { names: { shortNames: ['nt'] } } });
  // kube-apiserver rejects requests for a moment while it replaces a CRD's handler.
  const create = (name: string) =>
    until(() => stage.create(Note, Note.of(name, { spec: {} })).catch(() => undefined), Boolean);
  await create('changed');
  await stage.until(Note, 'changed', hasNote('changed'));
  await stage.delete(Crd, metadata.name);
  await stage.untilGone(Crd, metadata.name);
  await cluster.apply([{ apiVersion: Crd.apiVersion, kind: Crd.kind, metadata: { name: metadata.name }, spec }]);
  await create('again');
  t.truthy(await stage.until(Note, 'again', hasNote('again')));
});
