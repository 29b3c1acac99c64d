/** Decides what one member learns about another. */
import { isReachable } from '../../../../schemas/federation/cluster-profile.js';
import type { PeerItem } from '../../../../schemas/messages/member-services.js';
import { idOf, type ServiceRecords } from './service-records.js';

export interface Viewer {
  readonly name: string;
  readonly namespaces: ReadonlySet<string>;
  readonly known: ReadonlySet<string>;
  readonly isExporting: boolean;
}

/** Returns undefined if the viewer must forget the peer, or has no use for it. */
export function peerItemOf(records: ServiceRecords, viewer: Viewer, peer: string): PeerItem | undefined {
  const isRelevant = peer === viewer.name || records.has(peer) || viewer.known.has(peer);
  const profile = isRelevant && records.objects.profile(peer);
  if (!profile) return undefined;
  const about = { id: idOf(profile), barred: records.barred(viewer.namespaces, [viewer.name, peer]) };
  if (peer === viewer.name) return about.barred.length > 0 ? { ...about, services: { exports: [] } } : undefined;
  const silence = isReachable(profile) ? {} : ({ isSilent: true } as const);
  const services = records.confirmed(peer)?.services;
  if (!services) return viewer.known.has(peer) ? { ...about, ...silence } : undefined;
  const exports = services.exports.filter(
    ({ namespace }) => viewer.namespaces.has(namespace) && !about.barred.includes(namespace),
  );
  if (exports.some(({ slices }) => slices)) return { ...about, ...silence, services: { ...services, exports } };
  const { gateway } = services;
  if (exports.length > 0) return { ...about, services: { exports, ...(gateway && { gateway }) } };
  if (!viewer.isExporting || !gateway) return undefined;
  return { ...about, services: { exports, gateway: { ...gateway, addresses: [] } } };
}
