/** `troupe sites`: reads the `report` subresource of each Site. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { ignoring } from '../../../client/server-error.js';
import type { Site } from '../../../schemas/sites/site.js';
import type { SiteReport } from '../../../schemas/sites/site-report.js';
import { nodeLines, siteLines } from './sites-view.js';
import { stdout } from '../../../server/process/terminal.js';

export interface SitesOptions extends ConnectOptions {
  readonly output?: 'json';
}

const SITES = '/apis/troupe.dev/v1/sites';
const CONCURRENT_SITES_MAX = 16;

/** Throws a one-line Error on failure. */
export async function showSites(name: string | undefined, options: SitesOptions): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const sites = name === undefined ? await readAll(client) : [await readNamed(client, name)];
    const nowMs = Date.now();
    const lines = name === undefined ? siteLines(sites, nowMs) : nodeLines(sites[0]!, nowMs);
    if (options.output === 'json') stdout.json({ sites });
    else stdout.lines(lines);
  } finally {
    client.close();
  }
}

async function readNamed(client: ClusterClient, name: string): Promise<SiteReport> {
  const report = name === '' ? undefined : await read(client, name);
  if (!report) throw new Error(`site ${JSON.stringify(name)} not found; run troupe sites to list the sites`);
  return report;
}

async function readAll(client: ClusterClient): Promise<SiteReport[]> {
  const items = (await client.list<Site>(SITES).catch(ignoring(404))) ?? [];
  const reports: SiteReport[] = [];
  for (let at = 0; at < items.length; at += CONCURRENT_SITES_MAX) {
    const batch = items.slice(at, at + CONCURRENT_SITES_MAX).map(({ metadata }) => read(client, metadata.name));
    reports.push(...(await Promise.all(batch)).filter((report) => report !== undefined));
  }
  return reports;
}

const read = (client: ClusterClient, name: string): Promise<SiteReport | undefined> =>
  client.find<SiteReport>(`${SITES}/${encodeURIComponent(name)}/report`);
