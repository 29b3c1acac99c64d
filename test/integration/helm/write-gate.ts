/**
 * A mutating webhook that sees each of Helm's writes after it has been authenticated. It can hold one back, and it
 * stamps each object with the attempt that wrote it, so that a watch shows whose writes were committed.
 */
import type { ServerResponse } from 'node:http';
import type { ExecutionContext } from 'ava';
import { HELM_ATTEMPT } from '../../../schemas/helm/helm-attempt.js';
import { patching, webhookServer } from '../../harness/servers/webhook-server.js';
import type { HelmNamespace } from './helm-cluster.js';

export const STAMP = 'attempt';

interface Review {
  readonly request: {
    readonly uid: string;
    readonly name: string;
    readonly object?: { readonly metadata: { readonly annotations?: object } };
    readonly userInfo: { readonly extra?: Record<string, readonly string[]> };
  };
}

interface Trap {
  left: number;
  readonly onHeld: (release: () => void) => void;
}

/** The releases of these tests are called `r1`, `r2` and so on, and their objects' names contain that. */
export const releaseIn = (name: string): string => /\br\d+\b/.exec(name)?.[0] ?? '';

export class WriteGate {
  /** The number of writes by release. */
  readonly writes = new Map<string, number>();
  /** In the order of their first writes. */
  readonly #attempts: string[] = [];
  readonly #traps = new Map<string, Trap>();

  static async start(t: ExecutionContext, namespace: HelmNamespace): Promise<WriteGate> {
    const gate = new WriteGate();
    const { port, caBundle } = await webhookServer(t, {
      '/': (response: ServerResponse, review: Review) => gate.#review(response, review),
    });
    const webhook = {
      name: 'gate.example.com',
      clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['*'], resources: ['secrets', 'configmaps'] }],
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace.name } },
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      timeoutSeconds: 30,
      failurePolicy: 'Ignore',
    };
    const path = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations';
    await namespace.send('POST', path, { metadata: { name: 'gate' }, webhooks: [webhook] });
    return gate;
  }

  /** Holds back the release's `step`th next write. Resolves when it arrives, with the function that lets it pass. */
  hold(release: string, step: number): Promise<() => void> {
    return new Promise((onHeld) => this.#traps.set(release, { left: step, onHeld }));
  }

  #review(response: ServerResponse, { request }: Review): void {
    const attempt = request.userInfo.extra?.[HELM_ATTEMPT]?.[0];
    const release = releaseIn(request.name);
    if (attempt && !this.#attempts.includes(attempt)) this.#attempts.push(attempt);
    const value = { ...request.object?.metadata.annotations, [STAMP]: String(this.#attempts.indexOf(attempt ?? '')) };
    const answer =
      attempt && request.object ? patching({ op: 'add', path: '/metadata/annotations', value }) : { allowed: true };
    const review = {
      apiVersion: 'admission.k8s.io/v1',
      kind: 'AdmissionReview',
      response: { uid: request.uid, ...answer },
    };
    const pass = () => void response.end(JSON.stringify(review));
    if (!attempt) return pass();
    this.writes.set(release, (this.writes.get(release) ?? 0) + 1);
    const trap = this.#traps.get(release);
    if (trap && --trap.left === 0) trap.onHeld(pass);
    else pass();
  }
}
