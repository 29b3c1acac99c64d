/** The client of the simulated user, who is an administrator and retries while the API server is down. */
import { sleep } from '../../../runtime/process/clock.js';
import { kindOfObject } from '../../../schemas/kind-registry.js';
import { type KubeObject, keyOf } from '../../../schemas/meta/object.js';
import { type Kind, kind as guessKind, type Manifest } from '../../../sdk/definitions/kind.js';
import { isSameKind, ScoringPolicy } from '../../../sdk/manifests/names.js';
import { collectionPath } from '../../../sdk/runner/object-api.js';
import { requestOf } from '../../cluster/request-of.js';
import { responseObject } from '../../cluster/response-object.js';
import { kindsOf, type RunContext, typeOf } from '../findings/run-context.js';

const RETRY_MS = 500;
const POLL_MS = 100;

export interface Reply {
  readonly code: number;
  /** Undefined if the request succeeded. */
  readonly failure: string | undefined;
}

export class AdminClient {
  constructor(private readonly run: RunContext) {}

  kindOf({ apiVersion, kind }: Pick<Manifest, 'apiVersion' | 'kind'>): Kind {
    const known = [...kindsOf(this.run.extension), ScoringPolicy].find((it) => isSameKind(it, { apiVersion, kind }));
    const builtIn = kindOfObject({ apiVersion, kind });
    return known ?? guessKind(apiVersion, kind, { plural: builtIn?.plural, namespaced: builtIn?.namespaced });
  }

  /** Fills in the default namespace. */
  locate(object: Manifest): Manifest {
    const namespace = this.kindOf(object).namespaced ? (object.metadata.namespace ?? 'default') : undefined;
    return { ...object, metadata: { ...object.metadata, namespace } };
  }

  /** Reads the stored object, without a request. */
  get(object: Manifest): KubeObject | undefined {
    const { namespace, name = '' } = object.metadata;
    return this.run.cluster.get(typeOf(this.kindOf(object)), keyOf(namespace, name));
  }

  create(object: Manifest): Promise<Reply> {
    const path = collectionPath(this.kindOf(object), object.metadata.namespace);
    return this.request('POST', `${path}?fieldValidation=Strict`, object);
  }

  /** Sends a JSON patch if `patch` is a list, and a merge patch otherwise. */
  patch(object: Manifest, patch: object, query = ''): Promise<Reply> {
    const contentType = `application/${Array.isArray(patch) ? 'json' : 'merge'}-patch+json`;
    return this.request('PATCH', this.#pathOf(object) + query, patch, contentType);
  }

  delete(object: Manifest, options: object = {}): Promise<Reply> {
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy: 'Background', ...options };
    return this.request('DELETE', this.#pathOf(object), body);
  }

  async request(method: string, path: string, body?: object, contentType = 'application/json'): Promise<Reply> {
    for (; ; await this.sleep(RETRY_MS)) {
      const response = await this.run.cluster.send(requestOf(method, path, body, contentType)).catch(() => undefined);
      if (!response) continue;
      const { status: code } = response;
      return { code, failure: code < 400 ? undefined : String(responseObject(response)['message']) };
    }
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.run.world.nature.clock, ms);
  }

  /** Resolves with whether the condition came true in time. */
  async waitFor(isTrue: () => boolean, withinMs: number): Promise<boolean> {
    const { world } = this.run;
    for (const untilMs = world.elapsedMs + withinMs; !isTrue(); await this.sleep(POLL_MS))
      if (world.elapsedMs >= untilMs) return false;
    return true;
  }

  #pathOf(object: Manifest): string {
    const { namespace, name = '' } = object.metadata;
    return `${collectionPath(this.kindOf(object), namespace)}/${encodeURIComponent(name)}`;
  }
}
