/** What a bundle reads through the API. */
import path from 'node:path';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { takenPortsOf } from '../../../networking/services/node-network-condition.js';
import type { KubeObject, Node, Secret } from '../../../schemas/meta/object.js';
import type { Problem, ProblemList } from '../../../schemas/problems/problem.js';
import { readerOf } from '../../../client/trace-reader.js';
import type { KnownSecrets } from './known-secrets.js';
import { pickFields } from './pick-fields.js';
import { REDACTED } from './redact-patterns.js';
import { type CollectedResource, collectedResources, METADATA } from './resource-fields.js';
import type { Source } from './source.js';

/** A page of Secrets can have this many megabytes. */
const PAGE_OBJECTS = 100;
const OBJECTS_MAX = 5_000;
/** The nodes whose Service rules are collected. */
const NODES_MAX = 20;
/** Messages about these kinds quote the user's files and chart values. */
const QUOTING_KINDS = ['HelmChart', 'ManifestFile'];

interface Page {
  readonly items: readonly KubeObject[];
  readonly metadata?: { readonly continue?: string };
}

/** If the API is unreachable, that is the only gap reported. */
export const clusterSource = (options: ConnectOptions, known: KnownSecrets): Source => ({
  name: 'cluster/version.json',
  async collect({ signal, add }) {
    const client = await ClusterClient.connect(options, { retry: 'throttled' });
    signal.addEventListener('abort', () => client.close());
    known.add(['token', 'password', 'client-key-data'].map((field) => client.config.user.text(field) || undefined));
    const value = await client.get('/version').catch((error: Error) => {
      throw new Error(`nothing was read from the API: ${error.message}`);
    });
    add([...collectedResources.map((resource) => resourceSource(client, resource, known)), ...reportSources(client)]);
    return { kind: 'json', value };
  },
});

function resourceSource(client: ClusterClient, resource: CollectedResource, known: KnownSecrets): Source {
  const { fields, secrets = [] } = resource;
  const plural = path.posix.basename(resource.path);
  return {
    name: fields ? `cluster/${plural}.jsonl` : `redaction of the values of ${plural}`,
    async collect({ note, add }) {
      const items: unknown[] = [];
      let next: string | undefined;
      do {
        const page = await client.get<Page>(resource.path, { limit: String(PAGE_OBJECTS), continue: next });
        for (const object of page.items) {
          if (fields) known.allow(object.metadata.name);
          known.add(fields ? pickFields(object, secrets) : decodedValues(object as Secret));
          items.push(fields && pickFields(withoutQuotes(object), [...METADATA, ...fields]));
        }
        next = page.metadata?.continue || undefined;
      } while (next && items.length < OBJECTS_MAX);
      if (next) note(`only the first ${OBJECTS_MAX} were read`);
      if (plural === 'nodes') add(networkSources(client, items as Node[], note));
      return fields && { kind: 'list', items };
    },
  };
}

const decodedValues = ({ data = {} }: Secret): string[] =>
  Object.values(data).map((value) => Buffer.from(value, 'base64').toString());

function withoutQuotes(object: KubeObject): object {
  const { kind = '' } = (object['involvedObject'] ?? {}) as { readonly kind?: string };
  return QUOTING_KINDS.includes(kind) ? { ...object, message: REDACTED } : object;
}

function networkSources(client: ClusterClient, nodes: readonly Node[], note: (text: string) => void): Source[] {
  const names = nodes.filter((node) => takenPortsOf(node)).map(({ metadata }) => metadata.name);
  if (names.length > NODES_MAX) note(`the Service rules of only the first ${NODES_MAX} nodes were read`);
  return names.slice(0, NODES_MAX).map((name) => ({
    name: `cluster/network/${name.slice(0, 63)}.json`,
    collect: async () => ({
      kind: 'json',
      value: await readerOf(client).get(`/api/v1/nodes/${encodeURIComponent(name)}/network`),
    }),
  }));
}

const reportSources = (client: ClusterClient): Source[] => [
  {
    name: 'problems.json',
    async collect() {
      const list = await client.get<ProblemList>('/troupe/v1/problems', { logLines: '0' });
      return { kind: 'json', value: { ...list, problems: list.problems.map(withoutUserText) } };
    },
  },
  {
    name: 'cluster/machines.json',
    collect: async () => ({ kind: 'json', value: await client.get('/troupe/v1/machines') }),
  },
];

/** Containers' logs are the applications' data. */
function withoutUserText(whole: Problem): Problem {
  const problem = { ...whole, log: undefined };
  return QUOTING_KINDS.includes(problem.owner.kind) ? { ...problem, cause: REDACTED, event: undefined } : problem;
}
