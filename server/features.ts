/** The features that the server processes include. No other file in server/ or below it imports one. */
import { backupsFeature } from '../features/backups/backups-feature.js';
import { dashboardFeature } from '../features/dashboard/dashboard-feature.js';
import { extensionsFeature } from '../features/extensions/extensions-feature.js';
import type { Feature } from '../features/feature.js';
import { federationFeature } from '../features/federation/federation-feature.js';
import { helmFeature } from '../features/helm/helm-feature.js';
import { logsFeature } from '../features/logs/logs-feature.js';
import { manifestsFeature } from '../features/manifests/manifests-feature.js';
import { monitoringFeature } from '../features/monitoring/monitoring-feature.js';
import { podFaultsFeature } from '../features/pod-faults/pod-faults-feature.js';
import { problemsFeature } from '../features/problems/problems-feature.js';

export const features: readonly Feature[] = [
  logsFeature(),
  problemsFeature(),
  monitoringFeature(),
  manifestsFeature(),
  helmFeature(),
  federationFeature(),
  dashboardFeature(),
  extensionsFeature(),
  backupsFeature(),
  podFaultsFeature(),
];
