/** What the API serves beyond Kubernetes' own, from the core and from the features. */
import { type Bundle, bundlesWith } from '../../gateway/offered/bundles.js';
import { features } from '../features.js';
import { coreQueries, type QueryRoutes } from '../../gateway/node-queries/query-routes.js';

export const bundles: readonly Bundle[] = bundlesWith(features.flatMap(({ definitions = [] }) => definitions));

export const queries: QueryRoutes = Object.assign({}, coreQueries, ...features.map((feature) => feature.queries));
