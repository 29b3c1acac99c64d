/**
 * Applies NodeRestriction's rule for labels to one agent. The node registers without the labels that it may not set,
 * because a refused registration would cost it its pods. It keeps those that the Node already has.
 */
import type { ActorContext } from '../../runtime/actor/actor.js';
import { StatusError } from '../../schemas/errors.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import {
  CONTROL_PLANE_LABEL,
  isMachineSetting,
  isProtectedFromAgents,
  REFUSED_LABELS_ANNOTATION,
} from '../../schemas/kinds/core/node-labels.js';
import { STANDS_IN_FOR } from '../../schemas/kinds/storage/directory-volumes.js';
import type { Node } from '../../schemas/meta/object.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { readMachineRecord } from './sites/node-membership.js';
import type { SiteLinkDependencies } from './sites/site-link.js';

type Label = readonly [key: string, value: string];

/** Keeps the annotation and the Event short. */
const REPORTED_MAX = 32;
/** The first machine of a fleet can register before its record is stored. */
const WARN_AFTER_MS = 30_000;

const format = (labels: readonly Label[]): string => labels.map((label) => label.join('=')).join();

const parse = (list = ''): Label[] =>
  list.split(',').flatMap((item): Label[] => {
    const [key, value = ''] = item.trim().split('=');
    return key ? [[key, value]] : [];
  });

function isGranted(node: string, record: MachineRecord | undefined, [key, value]: Label): boolean {
  // The named node shares this one's volumes. A machine's simulated stand-in is named after it.
  if (key === STANDS_IN_FOR) return node === value || node === `${value}-1`;
  if (key === CONTROL_PLANE_LABEL) return (record?.address ?? record?.nonVoting) !== undefined;
  if (key === SITE_LABEL) return record?.site === value;
  return isMachineSetting(key) && new Map(parse(record?.settings?.['--node-labels']?.join())).get(key) === value;
}

export class ProtectedLabels {
  /** False once the Node is known to have no refused labels, so that most heartbeats parse nothing. */
  #mayHaveRefused = true;
  #warnAtMs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly self: ActorContext,
    private readonly deps: Pick<SiteLinkDependencies, 'caches' | 'hasMachineRecords'>,
  ) {}

  /** Calls `register` with the Node to store in place of the one that the agent sent. Throws StatusError. */
  async admit(sent: Node, register: (node: Node) => Promise<void>): Promise<void> {
    const { client, clock, name } = this.self;
    const all = Object.entries(sent.metadata.labels ?? {});
    // The only agents of a single-process cluster are those that its administrator started with it.
    const wanted = all.filter(([key]) =>
      this.deps.hasMachineRecords ? isProtectedFromAgents(key) : key === SITE_LABEL,
    );
    if (wanted.length === 0) return register(sent);
    const [record, stored] = await Promise.all([this.#record(), client.read('nodes', name)]);
    const withheld = new Map(wanted.filter((label) => !isGranted(name, record, label)));
    const refused = [...withheld].filter(([key, value]) => stored?.object.metadata.labels?.[key] !== value);
    const labels = Object.fromEntries(all.filter(([key]) => !withheld.has(key)));
    const annotations = {
      ...sent.metadata.annotations,
      [REFUSED_LABELS_ANNOTATION]: format(refused.slice(0, REPORTED_MAX)),
    };
    await register({ ...sent, metadata: { ...sent.metadata, labels, ...(refused.length > 0 && { annotations }) } });
    this.#mayHaveRefused = refused.length > 0;
    this.#warnAtMs = clock.monotonic() + WARN_AFTER_MS;
  }

  /** Sets the refused labels that the machine's record now has, and reports the rest. The next call retries a failure. */
  async review(): Promise<void> {
    try {
      if (this.#mayHaveRefused) await this.#review();
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
    }
  }

  async #review(): Promise<void> {
    const { client, clock, events, name } = this.self;
    const node = (await this.deps.caches.of('nodes')).get(name)?.object;
    if (!node) return;
    const { labels, annotations, uid, resourceVersion } = node.metadata;
    const listed = parse(annotations?.[REFUSED_LABELS_ANNOTATION]).slice(0, REPORTED_MAX);
    const isDue = clock.monotonic() >= this.#warnAtMs;
    // Right after a registration, the cache may not have the annotation yet.
    if (listed.length === 0) return void (this.#mayHaveRefused = Number.isFinite(this.#warnAtMs) && !isDue);
    const record = await this.#record();
    const granted = listed.filter((label) => isGranted(name, record, label));
    const refused = listed.filter((label) => !granted.includes(label) && labels?.[label[0]] !== label[1]);
    if (refused.length < listed.length) {
      const metadata = {
        resourceVersion,
        labels: Object.fromEntries(granted),
        annotations: { [REFUSED_LABELS_ANNOTATION]: format(refused) || null },
      };
      await client.patch('nodes', name, { patchType: 'merge', patch: { metadata }, target: '' });
    }
    if (refused.length === 0 || !isDue) return;
    this.#warnAtMs = Number.POSITIVE_INFINITY;
    events.record({
      involved: { apiVersion: 'v1', kind: 'Node', name, uid },
      type: 'Warning',
      reason: 'LabelsRefused',
      message: `a node may not set ${format(refused)} on itself; if it should have these labels, use \`kubectl label node\``,
      component: 'node-link',
    });
  }

  async #record(): Promise<MachineRecord | undefined> {
    return this.deps.hasMachineRecords ? readMachineRecord(this.self.client, this.self.name) : undefined;
  }
}
