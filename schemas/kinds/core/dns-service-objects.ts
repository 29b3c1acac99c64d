/**
 * The Service kube-system/kube-dns, by which clients find the cluster DNS. Each node answers queries to its address
 * itself.
 */
import { ipText, parseIp } from '../../go/ip-address.js';
import type { NewObject } from './bootstrap-objects.js';

const LOCATION = { name: 'kube-dns', namespace: 'kube-system' } as const;
const PORT = 53;
/** As in kubeadm, DNS gets the tenth address of the Service CIDR. The API's Service has the first. */
const AFTER_API = 9n;

/** `serviceAddress` is the IP of the Service default/kubernetes. */
export function dnsAddress(serviceAddress: string): string {
  const { family, value } = parseIp(serviceAddress)!;
  return ipText({ family, value: value + AFTER_API });
}

export function dnsServiceObjects(serviceAddress: string): readonly NewObject[] {
  const address = dnsAddress(serviceAddress);
  const labels = { 'k8s-app': 'kube-dns' };
  const ports = [
    { name: 'dns', protocol: 'UDP', port: PORT },
    { name: 'dns-tcp', protocol: 'TCP', port: PORT },
  ];
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: {
        ...LOCATION,
        labels: { ...labels, 'kubernetes.io/cluster-service': 'true', 'kubernetes.io/name': 'CoreDNS' },
      },
      spec: { type: 'ClusterIP', clusterIP: address, ports: ports.map((port) => ({ ...port, targetPort: PORT })) },
    },
    // No pods back this Service. The packet rules deliver traffic for this address to the local machine.
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...LOCATION, labels: { ...labels, 'kubernetes.io/service-name': LOCATION.name } },
      addressType: parseIp(address)!.family,
      endpoints: [{ addresses: [address], conditions: { ready: true } }],
      ports,
    },
  ];
}
