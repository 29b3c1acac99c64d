/** A view of the nodes that are in sites. */
import type { View, ViewSpec } from '../../runtime/views/view.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Node } from '../../schemas/meta/object.js';
import { siteOfNode } from '../../schemas/sites/site.js';

export interface SiteNode {
  readonly site: string;
  readonly isReady: boolean;
}

export const siteNodesView: ViewSpec<SiteNode> = {
  type: 'nodes',
  project(object) {
    const [site, ready] = [siteOfNode(object), conditionOf((object as Node).status?.conditions, 'Ready')];
    return site === undefined ? undefined : { site, isReady: ready?.status === 'True' };
  },
  indexes: { site: ({ site }) => [site], ready: ({ site, isReady }) => (isReady ? [site] : []) },
};

/** A site is online while one of its nodes is ready. */
export const isSiteOnline = (nodes: View<SiteNode>, site: string): boolean => !nodes.by('ready', site).next().done;
