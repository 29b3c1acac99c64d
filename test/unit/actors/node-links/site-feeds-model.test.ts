/** Compares the agents' copies with a plain filter of the cluster's state, after random changes and lost messages. */
import test from 'ava';
import { SHARED_LABEL, SITE_LABEL } from '../../../../schemas/sites/site.js';
import { fc } from '../../../harness/fast-check.js';
import { namespaces } from '../../../harness/stage/stage.js';
import { REPAIR_MS, startSiteFeedStage } from './site-feed-stage.js';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const SERVICES = ['x/one', 'x/two', 'y/one', 'y/two'];
/** The time for which a site keeps a Service without endpoints. */
const LINGER_MS = 600_000;

const site = fc.constantFrom('a', 'b', undefined);
const labelled = fc.constantFrom('x', 'y', ...SERVICES);
const step = fc.oneof(
  fc.record({ kind: fc.constant('move' as const), node: fc.constantFrom(...NODES), site }),
  fc.record({ kind: fc.constant('assign' as const), key: labelled, site }),
  fc.record({ kind: fc.constant('share' as const), key: labelled, isShared: fc.boolean() }),
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('endpoints' as const),
      key: fc.constantFrom(...SERVICES),
      nodes: fc.array(fc.constantFrom('', ...NODES), { maxLength: 4 }),
    }),
  },
);
const steps = fc.array(fc.record({ step, isLost: fc.boolean(), waitMs: fc.constantFrom(0, 30, 2_000) }), {
  minLength: 15,
  maxLength: 40,
});

class Model {
  readonly sites: Record<string, string | undefined> = { n1: 'a', n2: 'a', n3: 'b', n4: undefined };
  readonly assigned = new Map<string, string | undefined>();
  readonly shared = new Map<string, boolean>();
  readonly ends = new Map<string, Record<string, string>>();

  /** Returns the addresses of each Service that the node should know. */
  viewOf(node: string): Record<string, string[]> {
    const own = this.sites[node];
    const entries = SERVICES.flatMap((service) => {
      const keys = [service, service.split('/')[0]!];
      const ends = Object.entries(this.ends.get(service) ?? {});
      const seesOutside = own === undefined || keys.some((key) => this.shared.get(key));
      const isOwn = keys.some((key) => this.assigned.get(key) === own) || ends.some(([, at]) => this.sites[at] === own);
      const seen = ends.filter(([, at]) => at === '' || this.sites[at] === own || (seesOutside && !this.sites[at]));
      return seesOutside || isOwn ? [[service, seen.map(([address]) => address).sort()] as const] : [];
    });
    return Object.fromEntries(entries);
  }
}

test("each agent's copy equals the filter of the cluster's state, despite lost messages", async (t) => {
  const property = fc.asyncProperty(steps, async (all) => {
    const model = new Model();
    const stage = await startSiteFeedStage(model.sites);
    await stage.controlPlane.ensure(namespaces('x', 'y'));
    for (const service of SERVICES) await stage.createService(service);
    const label = (key: string, name: string, value: string | undefined) =>
      stage.label(key.includes('/') ? 'services' : 'namespaces', key, name, value);
    for (const [i, { step: next, isLost, waitMs }] of all.entries()) {
      stage.link.drops = () => isLost;
      if (next.kind === 'move') {
        model.sites[next.node] = next.site;
        await stage.move(next.node, next.site);
      } else if (next.kind === 'assign') {
        model.assigned.set(next.key, next.site);
        await label(next.key, SITE_LABEL, next.site);
      } else if (next.kind === 'share') {
        model.shared.set(next.key, next.isShared);
        await label(next.key, SHARED_LABEL, String(next.isShared));
      } else {
        const ends = Object.fromEntries(next.nodes.map((node, j) => [`10.0.${i}.${j + 1}`, node]));
        model.ends.set(next.key, ends);
        await stage.setEndpoints(next.key, ends);
      }
      await stage.clock.advance(waitMs);
    }
    stage.link.drops = () => false;
    await stage.clock.advance(LINGER_MS + REPAIR_MS);
    const copyOf = (node: string) =>
      Object.fromEntries(stage.services(node).map((service) => [service, stage.addresses(node, service)]));
    t.deepEqual(
      NODES.map(copyOf),
      NODES.map((node) => model.viewOf(node)),
    );
  });
  await fc.assert(property, { numRuns: 8, endOnFailure: true });
});
