/** One namespace of a running cluster, in which the service account `installer` has the role `admin`. */
import { findHelm } from '../../../features/helm/runner/find-helm.js';
import type { HelmChartSpec, HelmCondition } from '../../../schemas/helm/helm-chart.js';
import { until } from '../../harness/deadlines.js';
import { helmChartOf, helmRollbackOf } from '../../harness/fixtures/helm-charts.js';
import { type RawAnswer, type RawApi, type RawOptions, rawApi } from '../../harness/cluster/raw-api.js';

type Body = RawAnswer['body'];

const found = process.env['TROUPE_TEST_HELM'] ? await findHelm() : undefined;
if (found && 'reason' in found) throw new Error(found.reason);
export const helmPath = found?.path;
/** Why the tests are skipped, if they are. */
export const whyNoHelm = found ? undefined : 'needs the real Helm; run `npm run check -- helm`';

const MERGE = { type: 'application/merge-patch+json' };
const RBAC = '/apis/rbac.authorization.k8s.io/v1';

export class HelmNamespace {
  readonly api: RawApi;

  constructor(
    kubeconfig: string,
    readonly name: string,
  ) {
    this.api = rawApi(kubeconfig);
  }

  static async create(kubeconfig: string, name: string, role = 'admin'): Promise<HelmNamespace> {
    const namespace = new HelmNamespace(kubeconfig, name);
    await namespace.send('POST', '/api/v1/namespaces', { metadata: { name } });
    await namespace.send('POST', namespace.path('serviceaccounts'), { metadata: { name: 'installer' } });
    await namespace.bind(`system:serviceaccount:${name}:installer`, role);
    return namespace;
  }

  /** `cluster-admin` is bound in all namespaces. */
  async bind(user: string, role: string): Promise<void> {
    const path =
      role === 'cluster-admin' ? `${RBAC}/clusterrolebindings` : `${RBAC}/namespaces/${this.name}/rolebindings`;
    const [subjects, roleRef] = [[{ kind: 'User', name: user }], { kind: 'ClusterRole', name: role }];
    await this.send('POST', path, { metadata: { generateName: 'test-' }, subjects, roleRef });
  }

  path(resource: string): string {
    return `${resource.startsWith('helm') ? '/apis/helm.troupe.dev/v1' : '/api/v1'}/namespaces/${this.name}/${resource}`;
  }

  /** Rejects unless the request succeeds. */
  async send(method: string, path: string, object?: object, options?: RawOptions): Promise<Body> {
    const { status, body } = await this.api(method, path, object && JSON.stringify(object), options);
    if (status >= 300) throw new Error(`${method} ${path}: ${body.message}`);
    return body;
  }

  /** Returns undefined if the object is missing or the server is unavailable. */
  async get(resource: string): Promise<Body> {
    const answer = await this.api('GET', this.path(resource)).catch(() => undefined);
    return answer?.status === 200 ? answer.body : undefined;
  }

  async valueOf(configMap: string): Promise<string | undefined> {
    return (await this.get(`configmaps/${configMap}`))?.data.value;
  }

  /** The statuses of the release's revisions, oldest first. */
  async history(release: string): Promise<string[]> {
    const { items } = await this.send('GET', this.path(`secrets?labelSelector=owner=helm,name=${release}`));
    const labels: Record<string, string>[] = items.map((secret: Body) => secret.metadata.labels);
    return labels.sort((a, b) => Number(a['version']) - Number(b['version'])).map(({ status }) => status!);
  }

  /** This and the next two return the resource to wait for. */
  async install(name: string, spec: Partial<HelmChartSpec>): Promise<string> {
    await this.send('POST', this.path('helmcharts'), helmChartOf(name, spec));
    return `helmcharts/${name}`;
  }

  async change(name: string, spec: object): Promise<string> {
    await this.send('PATCH', this.path(`helmcharts/${name}`), { spec }, MERGE);
    return `helmcharts/${name}`;
  }

  async rollBack(release: string, revision: number, options?: RawOptions): Promise<string> {
    const { metadata } = await this.send(
      'POST',
      this.path('helmrollbacks'),
      helmRollbackOf(release, revision),
      options,
    );
    return `helmrollbacks/${metadata.name}`;
  }

  /** Waits until the Ready condition of the current generation has this reason. */
  async reaches(resource: string, reason: string): Promise<HelmCondition> {
    const read = async (): Promise<HelmCondition | undefined> => {
      const object = await this.get(resource);
      const ready = object?.status?.conditions?.[0];
      return ready?.observedGeneration === object?.metadata.generation ? ready : undefined;
    };
    return (await until(read, (ready) => ready?.reason === reason, 45_000))!;
  }
}
