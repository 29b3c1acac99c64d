/** The port through which the Helm controller runs Helm, and calls the API with the same credentials. */
import type { HelmChartSpec, ReleaseName } from '../../schemas/helm/helm-chart.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Delegation } from '../../gateway/access/delegation.js';

/** `reason` goes into the Ready condition. After `Interrupted`, writes may still be in flight. */
export class HelmError extends Error {
  constructor(
    readonly reason: string,
    message: string,
  ) {
    super(message);
  }
}

export interface ChartRequest {
  readonly release: ReleaseName;
  readonly spec: HelmChartSpec;
  /** YAML documents, of which later ones override earlier ones. */
  readonly values: readonly string[];
  readonly login?: { readonly username: string; readonly password: string } | undefined;
  /** The content of a Docker configuration file. */
  readonly dockerConfig?: string | undefined;
}

export interface ChartDefinition {
  readonly name: string;
  readonly json: Uint8Array;
}

export interface LoadedChart {
  /** `sha256:HEX`. */
  readonly digest: string;
  /** The CRDs in the `crds` directories of the chart and its enabled subcharts. */
  readonly definitions: readonly ChartDefinition[];
  /** Whether values are not validated, because a schema could make Helm read another file or URL. */
  readonly isSchemaSkipped: boolean;
  /** `revision` is the number that the new revision is expected to get. */
  deploy(verb: 'install' | 'upgrade', revision: number): Promise<void>;
}

export interface ApiCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  /** Bytes are sent as they are. */
  readonly body?: object;
  /** Both default to JSON. */
  readonly contentType?: string;
  readonly accept?: string;
}

/** All methods throw HelmError. */
export interface HelmSession {
  /** The objects with data that Helm would have deleted so far. Only `uninstall` deletes such objects. */
  readonly keptObjects: readonly string[];
  /** Returns the response's body, whatever its status code. */
  request(call: ApiCall): Promise<{ readonly code: number; readonly body: KubeObject }>;
  loadChart(request: ChartRequest): Promise<LoadedChart>;
  rollback(release: ReleaseName, revision: number): Promise<void>;
  uninstall(release: ReleaseName, spec: HelmChartSpec): Promise<void>;
  /** Removes the session's files. Never rejects. */
  close(): Promise<void>;
}

/** `signal` kills Helm. Throws HelmError if Helm is not installed. */
export type OpenHelmSession = (delegation: Delegation, signal: AbortSignal) => Promise<HelmSession>;
