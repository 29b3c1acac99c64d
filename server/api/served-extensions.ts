/** What the API serves beyond Kubernetes' own, from the core and from the features. */
import { type Bundle, bundlesWith } from '../../gateway/offered/bundles.js';
import { features } from '../features.js';

export const bundles: readonly Bundle[] = bundlesWith(features.flatMap(({ definitions = [] }) => definitions));
