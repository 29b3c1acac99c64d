/** Runs a Deployment for each App. The bug: it remembers what it has applied, and so never repairs a child. */
import { Deployment, operator, resource, s } from 'troupe/sdk';

const App = resource('example.test/v1', 'App', {
  spec: s.object({ image: s.string(), replicas: s.integer({ default: 1, minimum: 1, maximum: 2 }) }),
});

const applied = new Set<string>();

export const define = (hasBug: boolean) =>
  operator(App, {
    name: 'apps',
    owns: [Deployment],
    reconcile({ metadata: { name, uid, generation }, spec: { image, replicas } }) {
      if (hasBug && applied.has(`${uid} ${generation}`)) return {};
      applied.add(`${uid} ${generation}`);
      const labels = { app: name };
      const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image }] } };
      return { children: [Deployment.of(name, { spec: { replicas, selector: { matchLabels: labels }, template } })] };
    },
  });
