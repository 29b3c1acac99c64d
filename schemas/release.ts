/**
 * Describes this version of Troupe and its compatibility with others. A format numbers the way in which hosts and
 * gateways store and exchange data. The cluster records its current format, every process uses that format, and only
 * `troupe upgrade finish` changes it.
 */
import { isOlder } from './release-order.js';

export interface Release {
  /** The version in package.json. */
  readonly version: string;
  /** The newest supported format, which new clusters use. */
  readonly format: number;
  /**
   * The oldest format that this version opens, with the steps in `migrations/`. Every later version must open all
   * stored data, so it stays 1.
   */
  readonly formatOldest: number;
}

export const release: Release = { version: '0.4.0', format: 4, formatOldest: 1 };

/** A release runs beside the one before it, and no older one. Raise this with each minor version. */
export const OLDEST_PEER = '0.3.0';

/** A process that reports no version, or something else in its place, is not supported. */
export function isSupportedPeer(version: string | undefined): boolean {
  return version !== undefined && /^\d+\.\d+\.\d+/.test(version) && !isOlder(version, OLDEST_PEER);
}

/** `processes` are hosts and gateways, such as `host m1`. */
export function describeUnsupportedPeers(processes: readonly string[]): string {
  const names = processes.join(', ');
  return `Troupe ${release.version} cannot run beside a version before ${OLDEST_PEER} (${names}): upgrade all hosts and gateways to ${OLDEST_PEER} first`;
}

export const USER_AGENT = `troupe/${release.version}`;

/** Extracts the release from the version that a node or the API reports, such as `v1.37.0+troupe.0.4.0`. */
export const troupeVersionIn = (gitVersion = ''): string | undefined => /\+troupe\.(.+)/.exec(gitVersion)?.[1];

export const DEFAULT_FORMAT = 1;

/** There can be many worker nodes, so they may skip a few upgrades. */
const AGENT_BEHIND_MAX = 3;
/** The agent of the first upgraded control-plane node may be served by a host that is not upgraded yet. */
const AGENT_AHEAD_MAX = 1;

/**
 * Explains why a release's hosts and gateways can't join a cluster of the given format, or returns undefined if they
 * can. The text continues a sentence whose subject is the cluster.
 */
export function findFormatMismatch(format: number, own: Release = release): string | undefined {
  if (format > own.format)
    return `has storage format ${format}, but this version of Troupe supports formats up to ${own.format}: run the newer version that wrote it`;
  if (format < own.formatOldest)
    return `has storage format ${format}, but this version of Troupe requires format ${own.formatOldest} or later: upgrade to an intermediate version first, then run \`troupe upgrade finish\``;
  return undefined;
}

/**
 * Explains why a host rejects an agent whose newest format is `format`, or returns undefined if they are compatible.
 */
export function findAgentVersionSkew(format = DEFAULT_FORMAT, host: Release = release): string | undefined {
  const both = `its node agent supports format ${format}, but the hosts (Troupe ${host.version}) support format ${host.format}`;
  if (format > host.format + AGENT_AHEAD_MAX) return `${both}: upgrade the control-plane nodes first`;
  if (format < host.format - AGENT_BEHIND_MAX) return `${both}: upgrade this machine`;
  return undefined;
}
