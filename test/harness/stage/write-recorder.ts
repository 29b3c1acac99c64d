/** An admission plugin that records every write in order. */
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { splitKey } from '../../../schemas/meta/object.js';

export interface ObservedWrite {
  readonly id: string;
  readonly stage: 'change 1' | 'change 2' | 'check';
  /** For example `CREATE pods/binding`. */
  readonly write: string;
  readonly username: string;
  readonly key: string;
  /** The kind of the object that is written. */
  readonly kind: string | undefined;
}

/** A write by a system component, as the permission that it needs. */
export interface SystemWrite {
  readonly user: string;
  readonly groups: readonly string[];
  /** Any one of them is sufficient. */
  readonly verbs: readonly string[];
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
}

const VERBS = {
  CREATE: ['create'],
  UPDATE: ['update', 'patch'],
  DELETE: ['delete', 'deletecollection'],
  CONNECT: ['create'],
} as const;

export class WriteRecorder {
  readonly sightings: ObservedWrite[] = [];
  /** The distinct writes of system components since the start. */
  readonly ofSystem = new Map<string, SystemWrite>();
  readonly plugIn: AdmissionPlugin = {
    name: 'Recorder',
    handles: () => true,
    change: (request, round) => this.#note(request, round === 1 ? 'change 1' : 'change 2'),
    check: (request) => this.#note(request, 'check'),
  };

  /** Returns, for each matching write ID, the admission stages that saw it. */
  stagesOf(write: string, about: Partial<ObservedWrite> = {}): readonly string[][] {
    const wanted = Object.entries(about) as [keyof ObservedWrite, string][];
    const found = this.sightings.filter(
      (one) => one.write === write && wanted.every(([field, value]) => one[field] === value),
    );
    return [...Map.groupBy(found, ({ id }) => id).values()].map((some) => some.map(({ stage }) => stage));
  }

  #noteSystem({ operation, definition, subresource, originator, key }: AdmissionRequest): void {
    const { username: user, groups } = originator;
    const { group, plural: resource } = definition;
    const { namespace, name } = splitKey(key);
    const write = { user, groups, verbs: VERBS[operation], group, resource, subresource, namespace };
    this.ofSystem.set(JSON.stringify(write), { ...write, name: operation === 'CREATE' ? undefined : name });
  }

  #note(request: AdmissionRequest, stage: ObservedWrite['stage']): undefined {
    const { id, operation, definition, subresource, originator, key, object } = request;
    if (originator.class === 'system') this.#noteSystem(request);
    const write = `${operation} ${definition.type}${subresource === '' ? '' : `/${subresource}`}`;
    this.sightings.push({ id, stage, write, username: originator.username, key, kind: object?.kind });
  }
}
