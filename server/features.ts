/** The features that the server processes include. No other file in server/ or below it imports one. */
import type { Feature } from '../features/feature.js';
import { helmFeature } from '../features/helm/helm-feature.js';

export const features: readonly Feature[] = [helmFeature()];
