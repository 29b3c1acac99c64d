/** The domains and published ports of a stack's service, as links. */
import { Fragment, type ReactElement } from 'react';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, Pod, Service } from '../../../schemas/meta/object.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { Text } from '../../ui/text.js';
import { podSelectorOf, podTemplateOf } from '../rollouts/workload.js';
import { isStoppedService } from './stack.js';

interface Address {
  readonly text: string;
  readonly url: string | undefined;
}

interface IngressSpec {
  readonly tls?: readonly { hosts?: string[] }[];
  readonly rules?: readonly { host?: string; http?: { paths: { backend: { service?: { name: string } } }[] } }[];
}

/** Text from the cluster becomes a link only if it is a plain name or address. */
function urlOf(isSecure: boolean, host = '', port?: number): string | undefined {
  if (!/^[\w.:-]+$/.test(host)) return undefined;
  return `${isSecure ? 'https' : 'http'}://${host.includes(':') ? `[${host}]` : host}${port ? `:${port}` : ''}/`;
}

/** In Compose's notation: `127.0.0.1:8080:80/udp`. */
function portAddress(
  host: string | undefined,
  port: number | undefined,
  target: unknown,
  protocol = 'TCP',
  bound?: string,
): Address {
  const text = [bound, port, target].filter(Boolean).join(':');
  if (protocol !== 'TCP') return { text: `${text}/${protocol.toLowerCase()}`, url: undefined };
  const isSecure = [port, target].some((one) => one === 443 || one === 8443);
  return { text, url: urlOf(isSecure, bound && !['0.0.0.0', '::'].includes(bound) ? bound : host, port) };
}

function servicePortsOf({ spec: { type, ports = [] } = {}, status }: Service, node: string | undefined): Address[] {
  const { ip, hostname } = status?.loadBalancer?.ingress?.[0] ?? {};
  return ports.flatMap(({ port, nodePort, targetPort, protocol }) => {
    if (type === 'NodePort') return portAddress(node, nodePort, targetPort, protocol);
    return type === 'LoadBalancer' ? portAddress(ip ?? hostname, port, targetPort, protocol) : [];
  });
}

function domainsOf({ rules = [], tls = [] }: IngressSpec, services: readonly Service[]): Address[] {
  return rules.flatMap(({ host, http }) => {
    const isOwn = http?.paths.some(({ backend }) =>
      services.some(({ metadata }) => metadata.name === backend.service?.name),
    );
    if (!host || !isOwn) return [];
    const isSecure = tls.some(({ hosts }) => hosts?.includes(host));
    return { text: host, url: urlOf(isSecure, host) };
  });
}

export function PublishedAddresses({ workload }: { workload: KubeObject }): ReactElement {
  const { namespace } = workload.metadata;
  const template = podTemplateOf(workload);
  const services = (useList<Service>(resources.services, { namespace }).data?.items ?? []).filter(
    ({ spec }) => spec?.selector && containsLabels(spec.selector, template.metadata?.labels),
  );
  const ingresses = useList(resources.ingresses, { namespace }).data?.items ?? [];
  const hostPorts = (template.spec?.containers ?? []).flatMap(({ ports = [] }) =>
    ports.filter(({ hostPort }) => hostPort),
  );
  const needsNode = hostPorts.length > 0 || services.some(({ spec }) => spec?.type === 'NodePort');
  const pods = useList<Pod>(needsNode ? resources.pods : undefined, {
    namespace,
    labelSelector: podSelectorOf(workload),
  });
  const node = pods.data?.items.find(({ status }) => status?.phase === 'Running')?.status?.hostIP;
  const addresses = [
    ...ingresses.flatMap(({ spec }) => domainsOf(spec, services)),
    ...hostPorts.map((port) => portAddress(node, port.hostPort, port.containerPort, port.protocol, port.hostIP)),
    ...services.flatMap((service) => servicePortsOf(service, node)),
  ];
  return (
    <code className="secondary wrap">
      {addresses.length === 0 && '–'}
      {addresses.map(({ text, url }, index) => (
        <Fragment key={index}>
          {index > 0 && ', '}
          {url && !isStoppedService(workload) ? (
            <a className="link application-address" href={url} target="_blank" rel="noreferrer">
              <Text>{text}</Text>
            </a>
          ) : (
            <Text>{text}</Text>
          )}
        </Fragment>
      ))}
    </code>
  );
}
