/**
 * Generates a cluster's NATS account: its members' public keys and their publish and subscribe permissions. It contains
 * no secrets.
 */
import type { BusIdentity } from '../../bus/nats/wire-subjects.js';
import { type BusPermissions, getBusPermissions } from '../../bus/permissions.js';
import { type Member, memberId, type Members } from './members.js';

/**
 * For use in `accounts { include "…" }`. Clusters in separate accounts are isolated, regardless of their subject
 * prefixes.
 */
export function natsAccount(
  cluster: string,
  { members, allowChaos }: Members,
  publicKeyOf: (member: Member) => string,
): string {
  const users = members.map((member) =>
    user(memberId(member), publicKeyOf(member), memberPermissions(cluster, member, allowChaos)),
  );
  return `${JSON.stringify(cluster)}: {\n  users: [\n${users.join('')}  ]\n}\n`;
}

function memberPermissions(cluster: string, member: Member, allowChaos: boolean): BusPermissions {
  const { role, name, simulated = 0, isInSite = false } = member;
  const identities: BusIdentity[] = [
    { role, name },
    ...Array.from({ length: simulated }, (_, i) => ({ role, name: `${name}-${i + 1}` })),
  ];
  const all = identities.map((identity) => getBusPermissions(cluster, identity, { allowChaos, isInSite }));
  if (all.length === 1) return all[0]!;
  return {
    publish: { allow: [...new Set(all.flatMap(({ publish }) => publish.allow))] },
    subscribe: { allow: [...new Set(all.flatMap(({ subscribe }) => subscribe.allow))] },
  };
}

function user(id: string, publicKey: string, { publish, subscribe }: BusPermissions): string {
  return `    # ${id}
    { nkey: ${publicKey}, permissions: {
      publish: ${subjects(publish)}
      subscribe: ${subjects(subscribe)}
    } }
`;
}

const subjects = ({ allow, deny }: BusPermissions['publish']): string =>
  `{ allow: ${JSON.stringify(allow)}${deny?.length ? `, deny: ${JSON.stringify(deny)}` : ''} }`;
