/** Derives the admin kubeconfig from the gateway's own, with servers that work from other machines. Pure. */
import { SERVERS_EXTENSION } from '../../client/kubeconfig/servers-extension.js';
import { type Fleet, hasFailoverManagers, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { hostIn } from '../state/url-host.js';

/**
 * The current context uses the API's virtual IP, or else this node. In a cluster with a leased store port, each node
 * also gets the context `CLUSTER@NODE`, and an extension lists them all for Troupe's own commands.
 */
export function adminKubeconfig(own: string, fleet: Fleet): string {
  const { cluster, controlMachines, apiAddress, storePort, ports } = fleet;
  const urlOf = ({ address }: { readonly address: string }): string => `https://${hostIn(address)}:${ports.api}`;
  const shared = hasFailoverManagers(fleet) ? apiAddress : undefined;
  const server = urlOf(shared ?? localControlPlaneNode(fleet) ?? controlMachines[0]!);
  const text = own.replace(/server: https:\S+/, `server: ${server}`);
  // Both are missing only if the file was edited by hand.
  const ca = /^ {4}certificate-authority-data: \S+\n/m.exec(text)?.[0];
  const user = /^ {4}user: \S+\n/m.exec(text)?.[0];
  if (storePort === undefined || shared || controlMachines.length === 1 || !ca || !user) return text;
  const nodes = controlMachines.map((node) => ({ name: JSON.stringify(`${cluster}@${node.name}`), url: urlOf(node) }));
  const servers = JSON.stringify(nodes.map(({ url }) => url));
  const extension = `    extensions:\n    - name: ${SERVERS_EXTENSION}\n      extension:\n        urls: ${servers}\n`;
  const clusters = nodes.map(({ name, url }) => `- name: ${name}\n  cluster:\n    server: ${url}\n${ca}`);
  const contexts = nodes.map(({ name }) => `- name: ${name}\n  context:\n    cluster: ${name}\n${user}`);
  return text
    .replace(ca, `${ca}${extension}`)
    .replace(/^contexts:/m, `${clusters.join('')}contexts:`)
    .replace(/^current-context:/m, `${contexts.join('')}current-context:`);
}
