// An operator. Each Preview runs an image behind a Service, and is deleted after some hours.
import { Deployment, operator, resource, Service, s } from 'troupe/sdk';

export const Preview = resource('example.dev/v1', 'Preview', {
  spec: s.object({
    image: s.string({ pattern: '^\\S+$', description: 'The image of a web server.' }),
    port: s.integer({ default: 80, minimum: 1, maximum: 65535 }),
    hours: s.number({ default: 8, minimum: 0 }),
  }),
  status: s.object({ ready: s.boolean(), url: s.string() }),
  columns: { Ready: 'status.ready', URL: 'status.url' },
});

export default operator(Preview, {
  name: 'preview',
  owns: [Deployment, Service],
  deletes: true,
  reconcile({ metadata: { name, namespace }, spec }, { children, timer }) {
    if (timer('expiry', { hours: spec.hours })) return { delete: true };
    const labels = { 'example.dev/preview': name };
    const containers = [{ name: 'web', image: spec.image }];
    const web = Deployment.of(name, {
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
    });
    const service = Service.of(name, { spec: { selector: labels, ports: [{ port: 80, targetPort: spec.port }] } });
    const ready = (children(Deployment).get(name)?.status?.readyReplicas ?? 0) > 0;
    return { children: [web, service], status: { ready, url: `http://${name}.${namespace}` } };
  },
  test: { samples: [{ spec: { image: 'nginx:1.29' } }, { spec: { image: 'httpd:2.4', port: 8080, hours: 1 } }] },
});
