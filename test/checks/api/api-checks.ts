import { type Check, tests } from '../runner/check.js';

const KUBERNETES_SPECS = {
  needs: ['root', 'Debian', 'dockerd', 'Go', 'micromamba'],
  covers: ['actors', 'admission', 'gateway', 'networking', 'node-agent', 'schemas'],
  short: { minutes: 3, args: ['--sample'] },
} as const;

export const apiChecks: readonly Check[] = [
  {
    name: 'api-server',
    about:
      'Sends the same [sequences of requests](../../test/reference/oracle/api-server/README.md) for every kind to Troupe and to kube-apiserver 1.37, and compares the answers. `--manifests DIR` adds public manifests, which the Python client then lists',
    run: ['test/reference/oracle/api-server/main.ts'],
    needs: ['Debian', 'Go'],
    covers: ['actors/resources', 'admission', 'gateway/verbs', 'gateway/versions', 'schemas'],
    minutes: 6,
    short: { minutes: 1, args: ['--steps', '3000'] },
  },
  {
    name: 'conformance',
    about:
      "Kubernetes' 462 conformance specs on two machines with Docker from Debian sid. `--focus REGEX` selects specs, `--titles` lists them, and `--distributed` runs those for networking on `troupe up --hosts 3 --nodes 3`",
    run: ['test/checks/api/kubernetes-specs/main.ts', 'conformance'],
    ...KUBERNETES_SPECS,
    minutes: 35,
  },
  {
    name: 'connections',
    about: '10,000 idle connections, and twenty 10 MB lists beside 500 watches on one session',
    run: tests('test/integration/api/hostile-clients.test.ts'),
    env: { TROUPE_IDLE_CONNECTIONS: '10000', TROUPE_LIST_BYTES: '10000000' },
    covers: ['gateway/fairness', 'gateway/http', 'gateway/lists', 'gateway/watch'],
    minutes: 2,
  },
  {
    name: 'containment',
    about:
      'Planted loops and crashes with the default stall limit. Ten minutes at 5 % of a core, and a minute of SIGSTOP, set nothing aside',
    run: tests('--timeout=30m', 'test/integration/containment'),
    env: { TROUPE_TEST_LONG: '1' },
    partsNeed: ['root'],
    covers: ['runtime/containment', 'runtime/host', 'server/watchdog'],
    minutes: 15,
    short: { minutes: 4, env: { TROUPE_TEST_LONG: '' } },
  },
  {
    name: 'envtest',
    about:
      "Go suites written for envtest (controller-runtime's client and builder, JobSet's controller and webhooks) under `troupe test-cluster`, against a list of expected failures. `client --focus REGEX` selects specs; `--kubernetes` runs them on the kube-apiserver and etcd of the PATH",
    run: ['test/checks/api/envtest/main.ts'],
    needs: ['root', 'Go'],
    covers: ['admission', 'chaos/test-cluster', 'cli/commands/test-cluster', 'features', 'gateway', 'schemas'],
    minutes: 15,
    short: { minutes: 2, args: ['builder'] },
  },
  {
    name: 'fields',
    about:
      'Long, deep and malformed values in every field that `edit` can write, in labels, annotations, Secrets and query parameters, with a heap of 768 MiB. Another namespace must still deploy, alert and ship logs, also after a restart. Lists the most expensive inputs, and fails if one takes a CPU second. `TROUPE_FIELDS=REGEX` selects inputs by title',
    run: tests('--timeout=60m', 'test/integration/fields'),
    env: { TROUPE_TEST_LONG: '1' },
    needs: ['Linux'],
    covers: ['actors', 'admission', 'features', 'gateway', 'networking', 'schemas'],
    minutes: 40,
    short: { minutes: 2, env: { TROUPE_TEST_LONG: '' } },
  },
  {
    name: 'further-specs',
    about:
      '[312 further specs of Kubernetes](../../test/checks/README.md#further-specs-of-kubernetes) on containerd, against a list of expected failures. It takes the arguments of `conformance`; `--zones` runs the specs that need several zones, on six machines',
    run: ['test/checks/api/kubernetes-specs/main.ts', 'further-specs'],
    ...KUBERNETES_SPECS,
    minutes: 25,
  },
  {
    name: 'migrator',
    about:
      "Knative's storage version migrator moves 520 custom resources through a conversion webhook, and none loses a field when the old version is removed. In one process, and over NATS and Redis",
    run: ['test/checks/api/migrator/main.ts'],
    needs: ['Go'],
    programs: ['kubectl'],
    covers: ['actors/resources', 'gateway/versions', 'runtime/writes', 'schemas/custom'],
    minutes: 5,
  },
  {
    name: 'operators',
    about: 'Applies, explains, lists and deletes the CRDs and manifests in DIR',
    run: ['test/integration/clients/operators/main.ts'],
    programs: ['kubectl'],
    input: 'build/operator-manifests',
    covers: ['actors/controllers/custom-types', 'schemas/custom'],
    minutes: 5,
    short: { minutes: 1, args: ['test/integration/clients/operators/manifests'] },
  },
  {
    name: 'real-clients',
    about:
      "OpenTofu creates and updates an object of each kind and an HTTPRoute, and each plan is then empty. Ansible's `k8s_cp` copies 100 MB both ways",
    run: ['test/checks/api/real-clients/main.ts'],
    needs: ['root', 'dockerd', 'micromamba'],
    covers: ['gateway/discovery', 'gateway/offered', 'gateway/streams'],
    minutes: 4,
  },
  {
    name: 'sdk',
    about:
      "In an empty project with the packed package, the SDK's examples compile, pass `troupe extension test` and run in real containers beside extensions that loop or crash. Operators and admission rules also run against kube-apiserver. `extension test` finds nine planted bugs within 100 seeds, and passes their correct versions, five realistic operators and the examples. `bugs`, `troupe` or `kubernetes` runs one part. Go or `KUBEBUILDER_ASSETS` can replace micromamba",
    run: ['test/checks/api/sdk/main.ts'],
    partsNeed: ['root', 'micromamba'],
    covers: [
      'cli/commands/extension',
      'client',
      'deploy/examples/extensions',
      'sdk',
      'simulator',
      'test/checks/api/extension-bugs',
    ],
    minutes: 20,
    short: { minutes: 5, args: ['bugs'] },
  },
  {
    name: 'vault',
    about:
      "With a real Vault: the manual's steps for the JWT login, and the Kubernetes login, also after Troupe is killed. A deleted account is refused, and an RSA key is accepted",
    run: ['test/checks/api/vault/main.ts'],
    needs: ['micromamba'],
    programs: ['kubectl'],
    covers: ['docs/security/access.md', 'gateway/access', 'gateway/discovery', 'server/auth'],
    minutes: 1,
  },
];
