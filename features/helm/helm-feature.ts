/** Installs HelmCharts, and rolls releases back. */
import { helmDefinitions } from '../../schemas/helm/helm-definitions.js';
import type { Feature, HostProcess } from '../feature.js';
import { helmDataProtection } from './admission/helm-data-protection.js';
import { helmRecordWriters } from './admission/helm-record-writers.js';
import { helmChartPermissions, helmRollbackRequester } from './admission/helm-requester.js';
import { HelmController } from './controller/helm-controller.js';
import type { OpenHelmSession } from './helm-runner.js';

const realHelm =
  (process: HostProcess): OpenHelmSession =>
  async (...request) =>
    (await import('./runner/open-helm-session.js')).openHelmSession(
      { ...process, helm: process.flags.helm },
      ...request,
    );

export const helmFeature = (simulatedHelm?: OpenHelmSession): Feature => ({
  name: 'helm',
  definitions: [helmDefinitions],
  plugins: ({ authorizer, caches, kinds }) => ({
    beforeServiceAccount: [
      helmRollbackRequester,
      helmChartPermissions(authorizer),
      helmDataProtection(caches, kinds),
      helmRecordWriters(authorizer),
    ],
  }),
  host: ({ kinds, guards }) => ({
    controllers(process) {
      const openSession = process ? realHelm(process) : simulatedHelm;
      return openSession ? [new HelmController({ kinds, guards, openSession })] : [];
    },
  }),
});
