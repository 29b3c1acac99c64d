/** The Go test suites that the `envtest` check runs. go.mod pins their versions. */
export interface Suite {
  readonly package: string;
  /** The Go test that runs the Ginkgo specs. The package's other tests use no cluster. */
  readonly test: string;
  /** How many specs run, so that a suite that stops early or skips itself fails the check. */
  readonly specCount: number;
  /** The cause of each spec that may fail, by the spec's full text. Any other failure fails the check. */
  readonly failures: Readonly<Record<string, string>>;
}

export const SUITES: Readonly<Record<string, Suite>> = {
  client: { package: 'sigs.k8s.io/controller-runtime/pkg/client', test: 'TestClient', specCount: 311, failures: {} },
  builder: { package: 'sigs.k8s.io/controller-runtime/pkg/builder', test: 'TestBuilder', specCount: 72, failures: {} },
  'jobset-controller': {
    package: 'sigs.k8s.io/jobset/test/integration/controller',
    test: 'TestAPIs',
    specCount: 65,
    failures: {
      'JobSet controller when the ElasticJobSet feature gate is disabled Elastic scaling behavior is blocked rejects updates to parallelism and completions':
        "It expects a webhook's rejection, but the suite installs none. It passes only if its update gets a conflict, and fails on kube-apiserver too",
    },
  },
  'jobset-webhook': {
    package: 'sigs.k8s.io/jobset/test/integration/webhook',
    test: 'TestAPIs',
    specCount: 35,
    failures: {},
  },
};
