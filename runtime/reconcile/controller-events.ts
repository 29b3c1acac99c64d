/** Records events for one controller, with that controller as their source component. */
import type { EventRecorder } from '../writes/resource-client.js';

/** The fields of an object that an event refers to. */
export interface InvolvedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly namespace?: string;
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion?: string;
  };
}

export class ControllerEvents {
  constructor(
    private readonly recorder: EventRecorder,
    private readonly component: string,
  ) {}

  /** Writes the event in the background and counts repeats. Never throws. */
  record(object: InvolvedObject, type: 'Normal' | 'Warning', reason: string, message: string): void {
    const { apiVersion, kind, metadata } = object;
    const { namespace, name, uid, resourceVersion } = metadata;
    const involved = { apiVersion, kind, namespace, name, uid, resourceVersion };
    this.recorder.record({ involved, type, reason, message, component: this.component });
  }
}
