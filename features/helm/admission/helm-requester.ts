/**
 * Keeps users from gaining permissions through the Helm controller. A HelmRollback runs as the user who created it. The
 * spec of a HelmChart may be set only by a user who could act as its service account and write the release's Secrets.
 */
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { HELM_CHART_TYPE, HELM_GROUP, type HelmChart, releaseOfChart } from '../../../schemas/helm/helm-chart.js';
import { HELM_ROLLBACK_TYPE } from '../../../schemas/helm/helm-rollback.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { AdmissionAuthorizer } from '../../../admission/permissions/process-authorizer.js';

export const helmRollbackRequester: AdmissionPlugin = {
  name: 'HelmRollbackRequester',
  handles: ({ definition, operation, subresource }) =>
    definition.type === HELM_ROLLBACK_TYPE && operation === 'CREATE' && subresource === '',
  change({ object, originator: { username, uid, groups, extra } }) {
    if (!object?.['spec']) return undefined;
    const requester = { username, groups, ...(uid && { uid }), ...(extra && { extra }) };
    return { ...object, spec: { ...object['spec'], requester } };
  },
};

export const helmChartPermissions = (authorizer: AdmissionAuthorizer): AdmissionPlugin => ({
  name: 'HelmChartPermissions',
  handles: ({ definition, operation, subresource }) =>
    definition.type === HELM_CHART_TYPE && ['CREATE', 'UPDATE'].includes(operation) && subresource === '',
  async check({ object, oldObject, originator: { username, uid, groups, extra } }) {
    const chart = object as HelmChart;
    if (oldObject && deepEqual(oldObject['spec'], chart.spec)) return;
    const user = { name: username, uid, groups, extra };
    const needed = [
      ['impersonate', 'serviceaccounts', chart.metadata.namespace, chart.spec.serviceAccountName],
      ['create', 'secrets', releaseOfChart(chart).namespace, undefined],
    ] as const;
    for (const [verb, resource, namespace, name] of needed) {
      const question = { user, verb, group: '', version: 'v1', resource, subresource: undefined, namespace, name };
      if ((await authorizer.authorize(question)).allowed) continue;
      throw new ForbiddenError(
        { group: HELM_GROUP, resource: 'helmcharts', name: chart.metadata.name },
        `User "${username}" must be allowed to ${verb} ${resource}${name ? ` "${name}"` : ''} in the namespace "${namespace}"`,
      );
    }
  },
});
