/** A namespace that an earlier version has federated, with the real controllers and agent, in virtual time. */
import test from 'ava';
import { ORIGIN_ANNOTATION, WORK_TYPE } from '../../schemas/federation/work.js';
import { HubViews, type ViewName } from '../../features/federation/controller/hub-views.js';
import { runStory } from './federation/run-federation-simulation.js';
import { NAMESPACE } from './federation/sim-member.js';

test("after an upgrade, a member's namespace gets the hub's UID, and no other Work is written", async (t) => {
  // oxlint-disable-next-line typescript/unbound-method -- it is called with the `this` of the call that wraps it
  const { get } = HubViews.prototype;
  t.teardown(() => void (HubViews.prototype.get = get));
  // A hub that cannot see kube-system writes the Works of an earlier version.
  HubViews.prototype.get = function (this: HubViews, name: ViewName, key: string): unknown {
    return key === 'kube-system' ? undefined : Reflect.apply(get, this, [name, key]);
  } as typeof get;
  const { failure } = await runStory(1, async (s) => {
    await s.start();
    const [a] = await s.join(10, {});
    await s.place({});
    await s.create('ConfigMap', 'settings', {});
    await s.until('the member has the objects', () => a.find('ConfigMap', 'settings'));
    const origin = () => a.api.find('Namespace', undefined, NAMESPACE)?.metadata.annotations?.[ORIGIN_ANNOTATION];
    const uidOf = (name: string) => s.hub.get('namespaces', name)!.metadata.uid;
    const generations = () =>
      s.hub.all(WORK_TYPE).map((work) => `${work['spec'].source.type} ${work.metadata.generation}`);
    t.is(origin(), `hub/${uidOf(NAMESPACE)}`);
    HubViews.prototype.get = get;
    s.hub.crash();
    await s.sleep(120_000);
    t.is(origin(), `hub+${uidOf('kube-system')}/${uidOf(NAMESPACE)}`);
    t.deepEqual(generations().sort(), ['configmaps 1', 'namespaces 2']);
  });
  t.is(failure, undefined);
});
