/**
 * An online shop of ten services, modeled on a well-known demo. Each service responds with its name and the responses
 * of the services that it calls by DNS name.
 */
import { TEST_IMAGE } from '../../../harness/cluster/images.js';

/** Maps each service to the services that it calls. */
const calls: Readonly<Record<string, readonly string[]>> = {
  frontend: ['ads', 'recommendation', 'catalog', 'cart', 'checkout', 'shipping', 'currency'],
  recommendation: ['catalog'],
  checkout: ['payment', 'email', 'shipping', 'currency', 'cart', 'catalog'],
  ads: [],
  catalog: [],
  cart: [],
  shipping: [],
  currency: [],
  payment: [],
  email: [],
};

export const shopServices = Object.keys(calls);

/** The expected front page when all services work. */
export const shopPage = (name = 'frontend'): string => `${name}(${calls[name]!.map(shopPage).join('')})`;

const page = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n%s(' "$NAME"
for service in $CALLS; do wget -qO- "http://$service:5000/cgi-bin/page"; done
printf ')'
`;

const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop' }, data: { page } };

const service = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ name: 'http', port: 5_000, targetPort: 'http' }] },
});

const deployment = (name: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: {
        containers: [
          {
            name: 'server',
            image: TEST_IMAGE,
            command: ['httpd', '-f', '-p', '8080', '-h', '/www'],
            env: [
              { name: 'NAME', value: name },
              { name: 'CALLS', value: calls[name]!.join(' ') },
            ],
            ports: [{ name: 'http', containerPort: 8_080 }],
            readinessProbe: { tcpSocket: { port: 'http' }, periodSeconds: 1 },
            volumeMounts: [{ name: 'page', mountPath: '/www/cgi-bin' }],
          },
        ],
        volumes: [{ name: 'page', configMap: { name: 'shop', defaultMode: 0o755 } }],
      },
    },
  },
});

export const shop: readonly object[] = [settings, ...shopServices.flatMap((name) => [deployment(name), service(name)])];
