/** Earlier releases added a node's rules to shared chains of iptables, which keep them until the next reboot. */
import type { FirewallOwner } from '../../../../../node-agent/network/firewall/firewall-rule.js';
import { wireguardDevice } from '../../../../../node-agent/network/machines/peer-routes.js';

/** What a node used before it had chains of its own. */
export interface FormerRules {
  readonly pods?: readonly string[] | undefined;
  readonly dns?: string | undefined;
}

/** Returns the rules to delete. */
export function formerLines({ mark }: FirewallOwner, { pods = [], dns }: FormerRules): readonly string[] {
  const device = wireguardDevice(mark);
  const matches = [...pods.flatMap((range) => [`-s ${range}`, `-d ${range}`]), `-i ${device}`, `-o ${device}`];
  return [
    ...['DOCKER-USER', 'FORWARD'].flatMap((chain) => matches.map((match) => `${chain} ${match} -j ACCEPT`)),
    ...(dns ? ['udp', 'tcp'] : []).map((kind) => `INPUT -d ${dns}/32 -p ${kind} -m ${kind} --dport 53 -j ACCEPT`),
  ];
}
