/** How a site's settings travel to an agent: pushed on a change, and in the reply to a request with a stale digest. */
import { createHash } from 'node:crypto';
import type { SiteSettings } from './site.js';

/** `site` is absent if the agent's settings are current or the host has no sites, and null if the node has no site. */
export interface SiteUpdate {
  readonly site?: SiteSettings | null;
}

/** 48 bits: short, because every heartbeat carries it. */
const DIGEST_LENGTH = 8;
const digests = new WeakMap<SiteSettings, string>();

/** Covers all fields, including those of a later release that the agent only stores. */
export function settingsDigest(settings: SiteSettings | undefined): string | undefined {
  if (!settings) return undefined;
  const digest =
    digests.get(settings) ??
    createHash('sha256').update(JSON.stringify(settings)).digest('base64url').slice(0, DIGEST_LENGTH);
  digests.set(settings, digest);
  return digest;
}
