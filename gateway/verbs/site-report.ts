/** GET sites/report, a Troupe extension that reports on the nodes of a site. The response is plain JSON without a kind. */
import { NotFoundError } from '../../schemas/errors.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Node } from '../../schemas/meta/object.js';
import { SITE_LABEL, SITE_TYPE, type Site, siteSettings } from '../../schemas/sites/site.js';
import type { SiteNodeReport, SiteReport } from '../../schemas/sites/site-report.js';
import type { ApiResponse } from '../api-request.js';
import { UnknownPathError } from '../http-errors.js';
import { aboutCall, keyOfCall, type ResourceCall } from '../resource-call.js';
import { jsonResponse } from '../respond.js';

/** Bounds the requests to node links that one report has in flight. */
const CONCURRENT_NODES_MAX = 256;

export async function reportSite(call: ResourceCall): Promise<ApiResponse> {
  const { caches, readLinkReport } = call.deps;
  if (!readLinkReport) throw new UnknownPathError();
  const name = keyOfCall(call);
  const [sites, nodes] = await Promise.all([caches.of(SITE_TYPE), caches.of('nodes')]);
  await Promise.all([sites.fresh(), nodes.fresh()]);
  const site: Site | undefined = sites.get(name)?.object;
  if (!site) throw new NotFoundError(aboutCall(call));
  const describe = async ({ metadata, status }: Node): Promise<SiteNodeReport> => ({
    name: metadata.name,
    ready: conditionOf(status?.conditions, 'Ready')?.status === 'True',
    version: status?.nodeInfo?.kubeletVersion ?? '',
    ...(await readLinkReport(metadata.name).catch(() => undefined)),
  });
  const members = nodes.list().filter(({ labels }) => labels?.[SITE_LABEL] === name);
  const reports: SiteNodeReport[] = [];
  for (let at = 0; at < members.length; at += CONCURRENT_NODES_MAX) {
    const batch = members.slice(at, at + CONCURRENT_NODES_MAX);
    reports.push(...(await Promise.all(batch.map(({ object }) => describe(object as Node)))));
  }
  const survival = siteSettings(name, site.spec).healing && { nodeLoss: site.status?.nodeLoss ?? [] };
  return jsonResponse(200, { name, nodes: reports, ...survival } satisfies SiteReport);
}
