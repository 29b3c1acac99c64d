/** The file in a node's data directory that lists what the node needs from the firewall. */
export const firewallFile = 'firewall.json';
