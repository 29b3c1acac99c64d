/** Keeps the agent's Works in its own cluster, so that it goes on without the hub. Works contain Secrets, so these are. */
import { createHash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { AGENT_NAMESPACE } from '../../../schemas/federation/membership.js';
import type { MemberObject } from '../../../schemas/federation/work.js';
import type { HubMark } from '../../../schemas/messages/member-link.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { MemberApi, ObjectRef } from './member-api.js';

const LABEL = 'troupe.dev/agent-state';
const MARK_NAME = 'hub-mark';
/** Below a Secret's limit of 1 MiB. */
const BYTES_MAX = 1_000_000;

export interface SavedWork {
  readonly name: string;
  readonly digest: string;
  /** The WorkItem. Absent if it is too large: after a restart, its drift is repaired only once the hub is back. */
  readonly text?: string | undefined;
  /** For `runOnce`: the Work's UID once its objects have existed, and the first object's last state. */
  readonly ran?: { readonly uid: string; readonly object?: MemberObject | undefined } | undefined;
}

/** Saved together, so that no crash separates a restored hub's mark from the Works that must not be created. */
export interface SavedMark extends HubMark {
  /** The UIDs of these Works, by name. */
  readonly withheld?: Readonly<Record<string, string>>;
}

const refOf = (name: string): ObjectRef => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace: AGENT_NAMESPACE },
});

const secretNameOf = (work: string): string => `work-${createHash('sha256').update(work).digest('hex').slice(0, 32)}`;

const pack = (value: object): Buffer => gzipSync(JSON.stringify(value));

function unpack({ metadata, data }: KubeObject): unknown {
  try {
    return JSON.parse(gunzipSync(Buffer.from(data.state, 'base64')).toString());
  } catch {
    throw new Error(`the Secret ${AGENT_NAMESPACE}/${metadata.name} is damaged: delete it`);
  }
}

export class WorkStore {
  constructor(private readonly api: MemberApi) {}

  /** Rejects if a Secret is damaged, because an agent that has lost its mark would obey a restored hub. */
  async load(): Promise<{ mark: SavedMark | undefined; works: SavedWork[] }> {
    const secrets = await this.api.list({ apiVersion: 'v1', kind: 'Secret', namespace: AGENT_NAMESPACE, label: LABEL });
    const states = new Map(secrets.map((secret) => [secret.metadata.name, unpack(secret)]));
    const mark = states.get(MARK_NAME) as HubMark | undefined;
    states.delete(MARK_NAME);
    return { mark, works: [...states.values()] as SavedWork[] };
  }

  async readMark(): Promise<HubMark | undefined> {
    const secret = await this.api.get(refOf(MARK_NAME));
    return secret && (unpack(secret) as HubMark);
  }

  saveMark(mark: SavedMark): Promise<void> {
    return this.#save(MARK_NAME, pack(mark));
  }

  save(work: SavedWork): Promise<void> {
    const whole = pack(work);
    return this.#save(secretNameOf(work.name), whole.length <= BYTES_MAX ? whole : pack({ ...work, text: undefined }));
  }

  remove(work: string): Promise<void> {
    return this.api.delete(refOf(secretNameOf(work)));
  }

  async #save(name: string, state: Buffer): Promise<void> {
    const metadata = { name, namespace: AGENT_NAMESPACE, labels: { [LABEL]: 'true' } };
    await this.api.apply({ ...refOf(name), metadata, data: { state: state.toString('base64') } });
  }
}
