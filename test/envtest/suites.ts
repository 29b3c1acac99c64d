/** The Go test suites that `check:envtest` runs. go.mod pins their versions. */
export interface Suite {
  readonly package: string;
  /** The Go test that runs the Ginkgo specs. The package's other tests use no cluster. */
  readonly test: string;
  /** The cause of each spec that is expected to fail, by the spec's full text. */
  readonly failures: Readonly<Record<string, string>>;
}

export const SUITES: Readonly<Record<string, Suite>> = {
  client: { package: 'sigs.k8s.io/controller-runtime/pkg/client', test: 'TestClient', failures: {} },
  builder: { package: 'sigs.k8s.io/controller-runtime/pkg/builder', test: 'TestBuilder', failures: {} },
  'jobset-controller': { package: 'sigs.k8s.io/jobset/test/integration/controller', test: 'TestAPIs', failures: {} },
  'jobset-webhook': { package: 'sigs.k8s.io/jobset/test/integration/webhook', test: 'TestAPIs', failures: {} },
};
