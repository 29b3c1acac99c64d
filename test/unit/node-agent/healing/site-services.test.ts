import test from 'ava';
import { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import { SiteServices } from '../../../../node-agent/healing/site-services.js';
import { serviceFeed } from '../../../../schemas/messages/service-feeds.js';

test('a node that reconnects keeps serving a load balancer until the control plane has listed it again', (t) => {
  const feed = new SubscribedFeed(serviceFeed);
  const send = (...nodeIPs: string[]) => {
    const item = { type: 'LoadBalancer', clusterIPs: ['10.96.0.5'], ports: [], nodeIPs } as const;
    const after = feed.position;
    feed.receive({ kind: 'difference', after, position: `${after}+`, changed: [['shop/web', item]], gone: [] });
  };
  const served = () => feed.items.get('shop/web')!.nodeIPs;
  const services = new SiteServices(() => feed, []);
  send('192.168.1.1', '192.168.1.2');
  services.keepNodeAddresses(true);
  send('192.168.1.1');
  t.deepEqual(served(), ['192.168.1.1', '192.168.1.2']);
  services.keepNodeAddresses(false);
  t.deepEqual(served(), ['192.168.1.1']);
});
