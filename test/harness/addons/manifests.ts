/** Reads the add-ons' own manifests, and adapts them to a small lab. */
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { findKubectl } from '../programs/kubectl.js';

// biome-ignore lint/suspicious/noExplicitAny: objects of any kind, which a scenario edits
export type Manifest = any;

/** BusyBox, which every lab has. */
export const BUSYBOX = 'troupe.test/busybox:1';

export const parseManifests = (text: string): Manifest[] =>
  parseAllDocuments(text, { uniqueKeys: false })
    .map((document) => document.toJS({ maxAliasCount: -1 }))
    .filter(Boolean)
    .flatMap((object) => (object.kind === 'List' ? object.items : [object]));

export const readManifests = (...patterns: readonly string[]): Manifest[] =>
  patterns
    .flatMap((pattern) => globSync(pattern).sort())
    .flatMap((file) => parseManifests(readFileSync(file, 'utf8')))
    .filter(({ kind }) => kind && kind !== 'Kustomization');

/** Parses what a program prints, such as `helm template`. */
export async function renderManifests(program: string, ...args: readonly string[]): Promise<Manifest[]> {
  const env = { ...process.env, KUBECONFIG: '/dev/null' };
  return parseManifests((await promisify(execFile)(program, args, { env, maxBuffer: 2 ** 26 })).stdout);
}

/** The directory must not refer to a URL. */
export const kustomize = (directory: string): Promise<Manifest[]> =>
  renderManifests(findKubectl().binary!, 'kustomize', '--load-restrictor=LoadRestrictionsNone', directory);

export const isWorkload = ({ kind }: Manifest): boolean => ['Deployment', 'DaemonSet', 'StatefulSet'].includes(kind);

export const containersOf = (objects: readonly Manifest[]): Manifest[] =>
  objects
    .map(({ spec }) => spec?.template?.spec)
    .flatMap((pod) => [...(pod?.containers ?? []), ...(pod?.initContainers ?? [])]);

/** Images are never pulled. Ten add-ons without optimization share two cores, so they get no limits and more time. */
export function adaptToLab(objects: readonly Manifest[]): void {
  for (const container of containersOf(objects)) {
    Object.assign(container, { imagePullPolicy: 'Never', resources: {} });
    const name = 'AWS_EC2_METADATA_DISABLED';
    container.env = [...(container.env ?? []).filter((one: Manifest) => one.name !== name), { name, value: 'true' }];
    for (const probe of [container.startupProbe, container.livenessProbe, container.readinessProbe])
      if (probe) Object.assign(probe, { timeoutSeconds: 10, failureThreshold: 30 });
  }
}

export const anObject = (apiVersion: string, kind: string, name: string, rest: object = {}): Manifest => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});

/** A Deployment and its Service. By default, it answers `/hostname` on port 8080. */
export function aServer(name: string, container: object = {}, port = 8080, pod: object = {}): Manifest[] {
  const labels = { app: name };
  const command = ['httpd', '-f', '-p', String(port), '-h', '/etc'];
  const readinessProbe = { tcpSocket: { port }, periodSeconds: 3, timeoutSeconds: 10 };
  const containers = [{ name, image: BUSYBOX, command, readinessProbe, ...container }];
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers, ...pod } };
  return [
    anObject('apps/v1', 'Deployment', name, { spec: { selector: { matchLabels: labels }, template } }),
    anObject('v1', 'Service', name, {
      metadata: { name, labels },
      spec: { selector: labels, ports: [{ name: 'main', port }] },
    }),
  ];
}
