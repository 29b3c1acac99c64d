/** A fresh `troupe up` with a Chromium, and logins for an administrator and for a user with `edit` in one namespace. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { parse, stringify } from 'yaml';
import { launchChromium } from '../programs/chromium.js';
import { dashboardFlags, findLink, type LoginLink, printLink } from './dashboard-links.js';
import { DashboardTab } from './dashboard-tab.js';
import { type RawAnswer, type RawApi, rawApi } from './raw-api.js';
import { newDataDirectory, removeTroupe, type TroupeOptions, TroupeProcess } from './troupe-process.js';

export interface DashboardClusterOptions extends TroupeOptions {
  /** The content of a `--node-shapes` file. */
  readonly nodeShapes?: object;
  /** A server certificate that the browser trusts. */
  readonly trustedPem?: string;
}

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

/** The editor is this ServiceAccount, with a RoleBinding of the same name to the ClusterRole `edit`. */
export const EDITOR = 'editor';
const CLUSTER_SCOPED = /^(Namespace|Node|PersistentVolume|Cluster.*|CustomResourceDefinition|QueuePolicy|.*Class)$/;

export class DashboardCluster {
  /** Sends requests as the administrator. */
  readonly api: RawApi;
  readonly #links: LoginLink[] = [];
  readonly #tabs = new Map<string, Promise<DashboardTab>>();
  readonly #opened: DashboardTab[] = [];

  private constructor(
    readonly troupe: TroupeProcess,
    readonly browser: Browser,
  ) {
    this.api = rawApi(troupe.kubeconfig);
  }

  static async start({
    nodeShapes,
    trustedPem,
    flags = [],
    ...options
  }: DashboardClusterOptions = {}): Promise<DashboardCluster> {
    const data = options.data ?? newDataDirectory();
    const shapes = path.join(data, 'node-shapes.yaml');
    if (nodeShapes) writeFileSync(shapes, stringify(nodeShapes));
    const all = [...dashboardFlags, ...(nodeShapes ? ['--node-shapes', shapes] : []), ...flags];
    const troupe = new TroupeProcess({ ...options, data, flags: all });
    const launching = launchChromium(trustedPem);
    try {
      return new DashboardCluster(...(await Promise.all([troupe.ready(), launching])));
    } catch (error) {
      await launching.then((browser) => browser.close()).catch(() => undefined);
      await removeTroupe(troupe);
      throw error;
    }
  }

  /** The administrator's tab. It logs in at the first call, with the link that `troupe up` printed. */
  admin(): Promise<DashboardTab> {
    return this.#tabOf('', async () => findLink(this.troupe.output) ?? this.link());
  }

  /** The tab of a user with `edit` in the namespace, which is created if it does not exist. */
  editor(namespace: string): Promise<DashboardTab> {
    return this.#tabOf(namespace, async () => this.link(await this.editorKubeconfig(namespace)));
  }

  /** A new tab with empty storage, which is not logged in. */
  async newTab(options?: BrowserContextOptions): Promise<DashboardTab> {
    const tab = await DashboardTab.open(this.browser, options);
    this.#opened.push(tab);
    return tab;
  }

  /** A new login link from `troupe dashboard --print`. */
  async link(kubeconfig = this.troupe.kubeconfig): Promise<string> {
    const link = await printLink(kubeconfig);
    this.#links.push(link);
    return link.url;
  }

  async editorKubeconfig(namespace: string): Promise<string> {
    const metadata = { name: EDITOR, namespace };
    const group = 'rbac.authorization.k8s.io';
    const roleRef = { apiGroup: group, kind: 'ClusterRole', name: 'edit' };
    await this.apply(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
      {
        apiVersion: `${group}/v1`,
        kind: 'RoleBinding',
        metadata,
        roleRef,
        subjects: [{ kind: 'ServiceAccount', ...metadata }],
      },
    );
    const request = JSON.stringify({ spec: { expirationSeconds: 86_400 } });
    const { body } = await this.api('POST', `/api/v1/namespaces/${namespace}/serviceaccounts/${EDITOR}/token`, request);
    const config = parse(readFileSync(this.troupe.kubeconfig, 'utf8'));
    config.users[0].user = { token: body.status.token };
    const file = path.join(this.troupe.dataDirectory, `editor-${namespace}.kubeconfig`);
    writeFileSync(file, stringify(config));
    return file;
  }

  /** Applies the objects in order, on the server. This costs far less than kubectl. Rejects if one is refused. */
  async apply(...objects: readonly object[]): Promise<void> {
    for (const object of objects as readonly Manifest[]) {
      const target = `${pathOf(object)}?fieldManager=test&force=true`;
      const { status, body } = await this.api('PATCH', target, JSON.stringify(object), {
        type: 'application/apply-patch+yaml',
      });
      if (status >= 300) throw new Error(`cannot apply ${object.kind} ${object.metadata.name}: ${body.message}`);
    }
  }

  /** Returns the body of the response. */
  async get(target: string): Promise<RawAnswer['body']> {
    return (await this.api('GET', target)).body;
  }

  /** Returns the errors of all tabs since the last call. */
  takeErrors(): string[] {
    return this.#opened.flatMap((tab) => tab.errors.splice(0));
  }

  async stop(): Promise<void> {
    await Promise.allSettled([this.browser.close(), ...this.#links.map((link) => link.stop())]);
    await removeTroupe(this.troupe);
  }

  #tabOf(key: string, link: () => Promise<string>): Promise<DashboardTab> {
    const tab = this.#tabs.get(key) ?? Promise.all([this.newTab(), link()]).then(([opened, url]) => opened.logIn(url));
    this.#tabs.set(key, tab);
    return tab;
  }
}

/** The namespace defaults to `default`. */
export function pathOf({ apiVersion, kind, metadata: { name, namespace = 'default' } }: Manifest): string {
  const plural = `${kind
    .toLowerCase()
    .replace(/s$/, 'se')
    .replace(/([^a])y$/, '$1ie')}s`;
  const scope = CLUSTER_SCOPED.test(kind) ? '' : `/namespaces/${namespace}`;
  return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${scope}/${plural}/${encodeURIComponent(name)}`;
}
