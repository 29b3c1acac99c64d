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
  return identities
    .map((identity) => getBusPermissions(cluster, identity, { allowChaos, isInSite }))
    .reduce(mergePermissions);
}

const mergePermissions = (first: BusPermissions, other: BusPermissions): BusPermissions => ({
  publish: { allow: [...new Set([...first.publish.allow, ...other.publish.allow])] },
  subscribe: { allow: [...new Set([...first.subscribe.allow, ...other.subscribe.allow])] },
});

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
