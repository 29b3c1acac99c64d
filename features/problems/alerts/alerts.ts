/** Turns problems into alerts, and decides what to post to a receiver. Pure. */
import { createHash } from 'node:crypto';
import { formatTime } from '../../../schemas/meta/time.js';
import type { AlertReceiver, FiringAlert, UnpostedAlert } from '../../../schemas/monitoring/alert-receiver.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { admitAlerts } from './alert-shares.js';
import { printableText } from '../../../schemas/text/printable.js';

export interface Alert extends FiringAlert {
  readonly annotations: Readonly<Record<string, string>>;
}

export interface AlertChanges {
  /** All alerts whose problem exists now. */
  readonly active: readonly Alert[];
  /** The active alerts that the receiver has not accepted yet. */
  readonly started: readonly Alert[];
  /** Alerts whose problem has only just gone, and may come back. */
  readonly lingering: readonly FiringAlert[];
  readonly resolved: readonly FiringAlert[];
  /** The number of problems beyond the limit. */
  readonly omitted: number;
}

/** Unposted alerts are stored in the receiver's status. */
const STORED_DESCRIPTION_MAX = 200;
/** Alertmanager resolves an alert by itself if it is not repeated within this time. */
const VALID_MS = 5 * 60_000;
const TEXT_LINES_MAX = 20;
/** Discord refuses a message of more than 2,000 characters. The rest is room for the last line. */
const TEXT_CHARACTERS_MAX = 1_950;

export const fingerprintOf = ({ labels }: Pick<FiringAlert, 'labels'>): string =>
  createHash('sha256')
    .update(JSON.stringify(Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1))))
    .digest('hex')
    .slice(0, 16);

const subjectOf = ({ labels }: FiringAlert): string =>
  `${labels['owner_kind']} ${labels['namespace'] ? `${labels['namespace']}/` : ''}${labels['owner_name']}: ${labels['reason']}`;

/** Returns the alerts of the current problems, and those that are still owed to the receiver. */
export function alertsFor({ spec, status }: AlertReceiver, problems: readonly Problem[]): Alert[] {
  const owed = (status?.unposted ?? []).map(({ description, ...alert }) => ({
    ...alert,
    annotations: { summary: subjectOf(alert), description },
  }));
  const covers = (namespace: string | undefined, severity: string | undefined): boolean =>
    (spec.namespaces?.includes(namespace ?? '') ?? true) &&
    (spec.minSeverity !== 'critical' || severity === 'critical');
  const covered = problems.filter(({ owner, severity }) => covers(owner.namespace, severity));
  return [
    ...owed.filter(({ labels }) => covers(labels['namespace'], labels['severity'])),
    ...alertsOf(covered, spec.labels),
  ];
}

export const toUnposted = ({ labels, startsAt, annotations: { description = '' } }: Alert): UnpostedAlert => ({
  labels,
  startsAt,
  description: description.slice(0, STORED_DESCRIPTION_MAX).toWellFormed(),
});

/** Log lines are never included. Labels name the owner rather than its pods, so that replacing a pod changes nothing. */
function alertsOf(problems: readonly Problem[], own: AlertReceiver['spec']['labels']): Alert[] {
  return problems.map(
    ({ alert: alertname, severity, reason, owner, since: startsAt, cause, event, advice, command }) => {
      const { namespace, kind, name } = owner;
      const labels = {
        ...own,
        alertname,
        severity,
        reason,
        ...(namespace && { namespace }),
        owner_kind: kind,
        owner_name: name,
      };
      const description = event ? `${cause} ${event}` : cause;
      return {
        labels,
        startsAt,
        annotations: { summary: subjectOf({ labels, startsAt }), description, advice, command },
      };
    },
  );
}

/** `isOver` tells whether an alert without a problem has been so for long enough. */
export function changesOf(
  alerts: readonly Alert[],
  firing: readonly FiringAlert[],
  isOver: (fingerprint: string, alert: FiringAlert) => boolean,
): AlertChanges {
  const known = new Map(firing.map((alert) => [fingerprintOf(alert), alert]));
  const current = new Map(alerts.map((alert) => [fingerprintOf(alert), alert]));
  const continuing = [...known].flatMap(([id, { startsAt }]) =>
    current.has(id) ? [{ ...current.get(id)!, startsAt }] : [],
  );
  const absent = [...known].filter(([id]) => !current.has(id));
  const [resolved, lingering] = [true, false].map((wanted) =>
    absent.filter(([id, alert]) => isOver(id, alert) === wanted).map(([, alert]) => alert),
  );
  const fresh = [...current].filter(([id]) => !known.has(id)).map(([, alert]) => alert);
  const started = admitAlerts(fresh, [...continuing, ...lingering!]);
  return {
    active: [...continuing, ...started],
    started,
    lingering: lingering!,
    resolved: resolved!,
    omitted: fresh.length - started.length,
  };
}

/** The body for Alertmanager's `POST /api/v2/alerts`. */
export function alertmanagerBody({ active, resolved }: AlertChanges, nowMs: number): object {
  const now = formatTime(nowMs);
  // A node's clock may be ahead, and Alertmanager rejects an alert that ends before it starts.
  const ending = (alert: FiringAlert, endsAt: string) => ({
    ...alert,
    startsAt: alert.startsAt < now ? alert.startsAt : now,
    endsAt,
  });
  return [
    ...active.map((alert) => ending(alert, formatTime(nowMs + VALID_MS))),
    ...resolved.map((alert) => ending(alert, now)),
  ];
}

/** The body that Alertmanager itself posts to webhooks, with the changes only, plus `text` for chat services. */
export function webhookBody(receiver: string, { started, resolved, omitted }: AlertChanges, nowMs: number): object {
  const entry = (status: string, endsAt: string) => (alert: FiringAlert) => ({
    status,
    annotations: { summary: subjectOf(alert) },
    ...alert,
    endsAt,
    generatorURL: '',
    fingerprint: fingerprintOf(alert),
  });
  const lines = [
    ...started.map((alert) => `FIRING ${subjectOf(alert)}. ${alert.annotations['description']}`),
    ...resolved.map((alert) => `RESOLVED ${subjectOf(alert)}`),
  ];
  return {
    version: '4',
    receiver,
    groupKey: receiver,
    status: started.length > 0 ? 'firing' : 'resolved',
    truncatedAlerts: omitted,
    groupLabels: {},
    commonLabels: {},
    commonAnnotations: {},
    externalURL: '',
    alerts: [
      ...started.map(entry('firing', '0001-01-01T00:00:00Z')),
      ...resolved.map(entry('resolved', formatTime(nowMs))),
    ],
    text: chatText(lines),
  };
}

function chatText(lines: readonly string[]): string {
  let room = TEXT_CHARACTERS_MAX;
  const shown = lines
    .slice(0, TEXT_LINES_MAX)
    .map((line) =>
      escapeChat(line)
        .slice(0, TEXT_CHARACTERS_MAX - 1)
        .toWellFormed(),
    )
    .filter((line) => (room -= line.length + 1) >= 0);
  return [...shown, ...(lines.length > shown.length ? [`and ${lines.length - shown.length} more`] : [])].join('\n');
}

/** Slack and its relatives read `<…>` as a link or a mention. */
const escapeChat = (line: string): string =>
  printableText(line.replaceAll(/\s+/g, ' ')).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
