/** Real node-links and agents in sites, on a bus that records and drops feed messages. */
import { nodeDownSubject } from '../../../../bus/subjects.js';
import { policyFeed } from '../../../../networking/policies/policy-feed.js';
import { nodeFeeds } from '../../../../schemas/messages/node-feeds.js';
import type { FeedName } from '../../../../schemas/messages/node-link-feeds.js';
import { endpointSliceFeed, serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { type LinkStageOptions, startLinkStage } from './link-stage.js';

/** Longer than the heartbeat interval of a site and the repair that follows it. */
export const REPAIR_MS = 130_000;

export type Labels = Record<string, string>;

/** `sites` has the site of each node, or undefined for a node outside all sites. */
export async function startSiteFeedStage(
  sites: Readonly<Record<string, string | undefined>>,
  options: LinkStageOptions = {},
) {
  const stage = await startLinkStage({ ...options, nodes: Object.keys(sites) });
  const { bus, clock, controlPlane, fleet } = stage;
  const range = { metadata: { name: 'kubernetes' }, spec: { cidrs: ['10.96.0.0/12'] } };
  await controlPlane.ensure([{ apiVersion: 'networking.k8s.io/v1', kind: 'ServiceCIDR', ...range }]);
  const client = controlPlane.clientFor('test');
  const link = { drops: (): boolean => false };
  const sent: { readonly subject: string; readonly text: string }[] = [];
  const publish = bus.publish.bind(bus);
  bus.publish = (subject, message) => {
    const isFeed = subject.startsWith('nodes.') || (message as { feed?: object }).feed !== undefined;
    if (isFeed) sent.push({ subject, text: JSON.stringify(message) });
    if (!isFeed || !link.drops()) publish(subject, message);
  };
  const get = async (type: string, key: string) => (await client.read(type, key))?.object;
  const change = async (type: string, key: string, edit: (object: KubeObject) => KubeObject) =>
    void (await client.update(type, key, (await get(type, key))!.metadata.uid, edit));
  const label = (type: string, key: string, name: string, value: string | undefined) =>
    change(type, key, (object) => {
      const { [name]: _former, ...others } = object.metadata.labels ?? {};
      return { ...object, metadata: { ...object.metadata, labels: { ...others, ...(value && { [name]: value }) } } };
    });
  const move = (node: string, site: string | undefined) => label('nodes', node, SITE_LABEL, site);
  for (const [node, site] of Object.entries(sites)) if (site) await move(node, site);
  const copy = <Item>(node: string, feed: FeedName<Item>) =>
    fleet.machines.get(node)!.agent.feeds.subscribe(feed).items;
  for (const node of Object.keys(sites)) for (const feed of [...nodeFeeds, policyFeed]) copy<unknown>(node, feed);
  await clock.advance(REPAIR_MS);
  const metadataOf = (key: string, labels?: Labels) => {
    const [namespace, name] = key.split('/') as [string, string];
    return { namespace, name, ...(labels && { labels }) };
  };
  return {
    ...stage,
    client,
    link,
    get,
    label,
    move,
    copy,
    metadataOf,
    settle: () => clock.advance(200),
    /** Returns the feed messages since the last call. */
    takeSent: () => sent.splice(0),
    /** Like `takeSent`, for one node's own subject. */
    takeSentTo: (node: string) => sent.splice(0).filter(({ subject }) => subject === nodeDownSubject(node)),
    services: (node: string) => [...copy(node, serviceFeed).keys()].sort(),
    addresses: (node: string, service: string) =>
      [...copy(node, endpointSliceFeed).values()]
        .flatMap((slice) => (slice.service === service ? slice.ends.flatMap(({ addresses }) => addresses) : []))
        .sort(),
    createService: (key: string, labels?: Labels, spec: object = { selector: { app: key.split('/')[1] } }) =>
      client.create('services', {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: metadataOf(key, labels),
        spec: { ...(!('type' in spec) && { clusterIP: 'None' }), ports: [{ port: 80 }], ...spec },
      }),
    /** Replaces the Service's slice. `nodes` has the node of each address, or '' for none. */
    async setEndpoints(service: string, nodes: Readonly<Record<string, string>>) {
      const endpoints = Object.entries(nodes).map(([address, nodeName]) => ({
        addresses: [address],
        ...(nodeName && { nodeName }),
      }));
      const { type } = endpointSliceFeed;
      if (await get(type, service)) return change(type, service, (slice) => ({ ...slice, endpoints }));
      const metadata = metadataOf(service, { 'kubernetes.io/service-name': service.split('/')[1]! });
      const slice = { metadata, addressType: 'IPv4', ports: [{ port: 80 }], endpoints };
      await client.create(type, { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', ...slice });
    },
  };
}

export type SiteFeedStage = Awaited<ReturnType<typeof startSiteFeedStage>>;
