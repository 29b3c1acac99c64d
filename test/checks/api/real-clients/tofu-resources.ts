/** One object of each kind that the Kubernetes provider has a resource for, in OpenTofu's JSON syntax. */
const namespace = `\${kubernetes_namespace_v1.one.id}`;
const RBAC = 'rbac.authorization.k8s.io';

/** Each `round` changes every object's labels, and most specs. `request` is a certificate request in PEM. */
export function tofuResources(round: number, request: string): Record<string, { one: object }> {
  const labels = { round: String(round) };
  const global = (fields: object, name = 'one') => ({ metadata: { name, labels }, ...fields });
  const local = (fields: object, name = 'one') => ({ metadata: { name, namespace, labels }, ...fields });
  const podSpec = (tag: number) => ({ container: { name: 'main', image: `example.test/app:${tag}` } });
  const template = (app: string) => ({ metadata: { labels: { app } }, spec: podSpec(round) });
  const selector = (app: string) => ({ match_labels: { app } });
  const workload = (app: string, more: object) =>
    local({ spec: { selector: selector(app), template: template(app), ...more } }, app);
  const job = { template: { metadata: {}, spec: { ...podSpec(1), restart_policy: 'Never' } } };
  const port = 8_000 + round;
  const rule = { api_groups: [''], resources: ['pods'], verbs: ['get', 'list'].slice(0, round) };
  const binding = (kind: string) => ({
    role_ref: { api_group: RBAC, kind, name: 'one' },
    subject: { api_group: RBAC, kind: 'User', name: `user-${round}` },
  });
  const toys = { api_groups: ['example.test'], api_versions: ['v1'], operations: ['CREATE'], resources: ['toys'] };
  const webhook = {
    name: 'toys.example.test',
    admission_review_versions: ['v1'],
    side_effects: 'None',
    timeout_seconds: round,
    client_config: { service: { namespace, name: 'absent' } },
    rule: toys,
  };
  const storage = { access_modes: ['ReadWriteOnce'], storage_class_name: 'manual' };
  const resources = {
    api_service_v1: global(
      { spec: { group: 'example.test', version: 'v1', group_priority_minimum: 100, version_priority: round } },
      'v1.example.test',
    ),
    // The provider deletes a request once it is signed, so it can only be replaced.
    certificate_signing_request_v1: global(
      {
        spec: { request, signer_name: 'kubernetes.io/kube-apiserver-client', usages: ['client auth'] },
      },
      `round-${round}`,
    ),
    cluster_role_binding_v1: global(binding('ClusterRole')),
    cluster_role_v1: global({ rule }),
    config_map_v1: local({ data: labels }),
    cron_job_v1: local({ spec: { schedule: `${round} 3 * * *`, job_template: { metadata: {}, spec: job } } }),
    csi_driver_v1: global({ spec: { attach_required: false, volume_lifecycle_modes: ['Persistent'] } }),
    daemon_set_v1: workload('daemon', {}),
    default_service_account_v1: local({}, 'default'),
    deployment_v1: workload('web', { replicas: round }),
    endpoint_slice_v1: local({
      address_type: 'IPv4',
      endpoint: { addresses: ['192.0.2.1'] },
      port: { name: 'http', port, app_protocol: 'http' },
    }),
    endpoints_v1: local({ subset: { address: { ip: '192.0.2.1' }, port: { port } } }, 'manual'),
    horizontal_pod_autoscaler_v1: local({
      spec: { max_replicas: round, scale_target_ref: { api_version: 'apps/v1', kind: 'Deployment', name: 'absent' } },
    }),
    horizontal_pod_autoscaler_v2: local(
      {
        spec: {
          max_replicas: round + 1,
          scale_target_ref: { api_version: 'apps/v1', kind: 'Deployment', name: 'absent' },
        },
      },
      'two',
    ),
    ingress_class_v1: global({ spec: { controller: 'example.test/ingress' } }),
    ingress_v1: local({ spec: { default_backend: { service: { name: 'one', port: { number: port } } } } }),
    job_v1: local({ spec: job, wait_for_completion: false }),
    limit_range_v1: local({ spec: { limit: { type: 'PersistentVolumeClaim', max: { storage: `${round}Gi` } } } }),
    manifest: {
      manifest: {
        apiVersion: 'gateway.networking.k8s.io/v1',
        kind: 'HTTPRoute',
        metadata: { name: 'one', namespace: 'default', labels },
        spec: { parentRefs: [{ name: 'one' }], rules: [{ backendRefs: [{ name: 'one', port }] }] },
      },
    },
    mutating_webhook_configuration_v1: global({ webhook }),
    namespace_v1: global({}),
    network_policy_v1: local({
      spec: { pod_selector: selector('web'), policy_types: ['Ingress'], ingress: { ports: { port } } },
    }),
    persistent_volume_claim_v1: local({ spec: { ...storage, resources: { requests: { storage: '1Gi' } } } }),
    persistent_volume_v1: global({
      spec: { ...storage, capacity: { storage: '1Gi' }, persistent_volume_source: { host_path: { path: '/unused' } } },
    }),
    pod_disruption_budget_v1: local({ spec: { max_unavailable: 1, selector: selector('web') } }),
    pod_v1: local({ spec: podSpec(1), depends_on: ['kubernetes_default_service_account_v1.one'] }),
    priority_class_v1: global({ value: 10, description: `round ${round}` }),
    replication_controller_v1: workload('legacy', { selector: { app: 'legacy' }, replicas: round }),
    resource_quota_v1: local({ spec: { hard: { pods: 50 + round } } }),
    role_binding_v1: local(binding('Role')),
    role_v1: local({ rule }),
    runtime_class_v1: global({ handler: 'one' }),
    secret_v1: local({ data: labels }),
    service_account_v1: local({}),
    service_v1: local({ spec: { type: 'NodePort', selector: { app: 'web' }, port: { port } } }),
    stateful_set_v1: workload('db', { service_name: 'one', replicas: round }),
    storage_class_v1: global({ storage_provisioner: 'example.test/disks' }),
    token_request_v1: {
      metadata: { name: 'one', namespace },
      spec: { audiences: [`round-${round}`] },
      depends_on: ['kubernetes_service_account_v1.one'],
    },
    validating_admission_policy_v1: global({
      spec: {
        failure_policy: 'Fail',
        match_constraints: { resource_rules: [toys] },
        audit_annotations: [{ key: 'round', value_expression: `'${round}'` }],
        validations: [{ expression: 'true', message: 'never' }],
      },
    }),
    validating_webhook_configuration_v1: global({ webhook }),
  };
  return Object.fromEntries(Object.entries(resources).map(([name, one]) => [`kubernetes_${name}`, { one }]));
}
