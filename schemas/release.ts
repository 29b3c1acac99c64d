/**
 * What this version is, and with which others it works. A format is the number of a form in which hosts and gateways store things and tell them to each other. A cluster records the one
 * that it uses, every process keeps to that one, and only `troupe upgrade finish` makes it another.
 *
 * Format 1 is that of processes which say none. In format 2 the API may have two authorities at a time, of which such processes would trust only one.
 */
export interface Release {
  /** As package.json has it. */
  readonly version: string;
  /** The newest that it knows, and the one of clusters that it founds. */
  readonly format: number;
  /** The oldest that it can keep to. Stored data opens in every later version, so this grows only together with a tested migration. */
  readonly formatOldest: number;
}

export const release: Release = { version: '0.1.0', format: 2, formatOldest: 1 };

export const UNSAID_FORMAT = 1;

/** Machines that run pods alone are many, so they may miss some upgrades. */
const AGENT_BEHIND_MAX = 3;
/** The agent of the first control machine that was upgraded may be served by the host of another one. */
const AGENT_AHEAD_MAX = 1;

/** Why hosts and gateways of a release can't take part in a cluster of that format, as the rest of a sentence about the cluster; undefined where they can. */
export function whyOtherFormat(format: number, own: Release = release): string | undefined {
  if (format > own.format)
    return `has format ${format}, and this version of Troupe knows formats up to ${own.format}: start the newer version that wrote it`;
  if (format < own.formatOldest)
    return `has format ${format}, and this version of Troupe knows formats from ${own.formatOldest} on: upgrade to a version between them first, and type \`troupe upgrade finish\``;
  return undefined;
}

/** Why a host refuses an agent that knows formats up to that one; undefined where it serves it. */
export function whyNoAgent(format = UNSAID_FORMAT, host: Release = release): string | undefined {
  const both = `its agent knows format ${format}, and the hosts of Troupe ${host.version} format ${host.format}`;
  if (format > host.format + AGENT_AHEAD_MAX) return `${both}: upgrade the control machines first`;
  if (format < host.format - AGENT_BEHIND_MAX) return `${both}: upgrade this machine`;
  return undefined;
}
