// An admission rule. Every Deployment must name its owner in a label, which is copied to its pods.
import { admission, Deployment } from 'troupe/sdk';

const spec = {
  selector: { matchLabels: { app: 'web' } },
  template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'nginx:1.29' }] } },
};

export default admission(Deployment, {
  name: 'require-owner',
  failurePolicy: 'Fail',
  mutate({ object }) {
    const owner = object.metadata.labels?.owner;
    const { template } = object.spec;
    if (owner) template.metadata = { ...template.metadata, labels: { ...template.metadata?.labels, owner } };
  },
  validate({ object }) {
    return object.metadata.labels?.owner ? undefined : 'name an owner in the label "owner"';
  },
  test: {
    accepts: [Deployment.of('owned', { metadata: { labels: { owner: 'payments' } }, spec })],
    rejects: [Deployment.of('unowned', { spec })],
  },
});
