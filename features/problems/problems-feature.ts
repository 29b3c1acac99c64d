/** Finds what is wrong in the cluster, for `troupe problems`, the dashboard and AlertReceivers. */
import type { CallDestination } from '../../runtime/services/destination-call.js';
import { alertReceiverDefinition } from '../../schemas/monitoring/alert-receiver.js';
import type { Feature } from '../feature.js';
import { AlertReceiverController } from './alerts/alert-receiver-controller.js';
import { createCertificateReader } from './alerts/api-certificates.js';

export const problemsFeature = (): Feature => ({
  name: 'problems',
  definitions: [[alertReceiverDefinition]],
  queries: {
    'GET /troupe/v1/problems': async (call) => (await import('./api/list-problems.js')).listProblems(call),
  },
  host({ bus, caches, clock, random, kinds, containment, store }) {
    const call: CallDestination = async (...request) =>
      (await import('../../runtime/services/destination-call.js')).callDestination({ bus, caches, random }, ...request);
    return {
      controllers(process) {
        const readApiCertificates = process && createCertificateReader(process.api, clock);
        const deps = { bus, caches, call, containment, records: store, readApiCertificates };
        return [new AlertReceiverController(kinds, deps)];
      },
    };
  },
});
