/** The specs that do not pass. docs/reference/differences-from-kubernetes.md states each deliberate difference. */
import type { Expectation } from './judge-specs.js';

export const EXPECTATIONS: readonly Expectation[] = [
  {
    titles: ['health handlers should contain necessary checks'],
    state: 'failed',
    message: 'missing required /healthz',
    cause: "Deliberate: the health endpoints do not list kube-apiserver's start-up hooks",
  },
  {
    titles: ['should proxy logs on node'],
    state: 'failed',
    message: 'could not find the requested resource',
    cause: 'Deliberate: nodes do not serve /var/log',
  },
  {
    titles: ["should reject pod when the node didn't have enough resource"],
    state: 'failed',
    message: 'Insufficient cpu',
    cause: 'Deliberate: a Binding to a full node is refused',
  },
  {
    titles: ['should check kube-proxy urls'],
    state: 'failed',
    message: ':10256/healthz',
    cause: "Deliberate: nodes do not serve kube-proxy's ports",
  },
  {
    titles: ['should propagate mounts within defined scopes'],
    state: 'failed',
    message: 'Checking kubelet pid',
    cause:
      'Deliberate: no process is named kubelet. The spec looks for one after it has checked the mounts in all pods',
  },
  {
    titles: ['kuberc commands view', 'kuberc commands set should create', 'kuberc commands set should require'],
    state: 'failed',
    message: 'flags cannot be placed before plugin name',
    cause: "conda-forge's kubectl 1.34 has no kuberc command",
  },
  {
    titles: ['kubectl explain works for CR with the same resource name'],
    state: 'failed',
    message: "the server doesn't have a resource type",
    cause: 'Kubernetes marks it as flaky: kubectl does not refresh its discovery cache for a new short name',
    mayPass: true,
  },
  {
    titles: ["should ensure that requests can't be drowned out"],
    state: 'skipped',
    message: 'until flakiness is resolved',
    cause: 'Kubernetes skips these on every cluster',
  },
  {
    titles: ['all metrics from a Scheduler', 'all metrics from a ControllerManager'],
    state: 'skipped',
    message: 'metrics grabbing disabled',
    cause: 'Deliberate: the control plane does not run as pods',
  },
  {
    titles: ['groups authentication/v1alpha1', 'groups authentication/v1beta1'],
    state: 'skipped',
    message: 'SelfSubjectReview',
    cause: 'Deliberate: only stable API versions are served',
  },
  {
    titles: ['RuntimeClass with scheduling without taints'],
    state: 'skipped',
    message: 'runtime class handler preconfigured',
    cause: "The lab's runtimes have no handler named test-handler",
  },
  {
    titles: ['NodePort and HealthCheckNodePort correctly'],
    state: 'skipped',
    message: 'at least 3 schedulable nodes',
    cause: 'Two machines are too few; --zones runs this spec',
  },
  {
    titles: ['Topology Hints', 'Traffic Distribution'],
    state: 'skipped',
    message: 'zone',
    cause: 'Two machines are too few for three zones; --zones runs these specs',
  },
];
