/** Parses the query parameters of pods/log. */
import { BadRequestError, type FieldError, InvalidError } from '../../../schemas/errors.js';
import { parseInstant } from '../../../schemas/go/time.js';
import type { LogOptions } from '../../../schemas/messages/node-link.js';
import type { Query } from '../../query.js';

const STREAMS = ['All', 'Stderr', 'Stdout'] as const;
const notNegative = 'must be greater than or equal to 0';
const positive = 'must be greater than 0';

/** Throws BadRequestError for malformed values and InvalidError for invalid ones, with Kubernetes' messages. */
export function logOptionsOf(query: Query, podName: string): LogOptions {
  const tailLines = query.integer('tailLines');
  const limitBytes = query.integer('limitBytes');
  const sinceSeconds = query.integer('sinceSeconds');
  const sinceTime = timeOf(query.get('sinceTime'));
  const stream = query.get('stream');
  const errors = [
    ...atLeast('tailLines', tailLines, 0, notNegative),
    ...atLeast('limitBytes', limitBytes, 1, positive),
    ...sinceErrors(sinceSeconds, sinceTime),
    ...streamErrors(stream, tailLines),
  ];
  if (errors.length > 0) throw new InvalidError({ group: '', kind: 'PodLogOptions', name: podName }, errors);
  return {
    follow: query.boolean('follow') ?? false,
    previous: query.boolean('previous') ?? false,
    timestamps: query.boolean('timestamps') ?? false,
    ...(tailLines === undefined ? {} : { tailLines }),
    ...(limitBytes === undefined ? {} : { limitBytes }),
    ...(sinceSeconds === undefined ? {} : { sinceSeconds }),
    ...(sinceTime === undefined ? {} : { sinceTime }),
    ...(stream === '' ? {} : { stream: stream as NonNullable<LogOptions['stream']> }),
  };
}

function timeOf(text: string): string | undefined {
  if (text === '') return undefined;
  const instant = parseInstant(text);
  if (typeof instant === 'string') throw new BadRequestError(instant);
  // Agents use Date.parse, which rejects decimal commas, one-digit hours and some offsets.
  const ms = instant.seconds * 1_000 + Math.floor(instant.nanos / 1_000_000);
  return Date.parse(text) === ms ? text : new Date(ms).toISOString();
}

function atLeast(field: string, value: number | undefined, min: number, reason: string): FieldError[] {
  return value === undefined || value >= min
    ? []
    : [{ reason: 'FieldValueInvalid', field, message: `Invalid value: ${value}: ${reason}` }];
}

const forbidden = (reason: string): FieldError => ({
  reason: 'FieldValueForbidden',
  field: '',
  message: `Forbidden: ${reason}`,
});

function sinceErrors(sinceSeconds: number | undefined, sinceTime: string | undefined): FieldError[] {
  if (sinceSeconds !== undefined && sinceTime !== undefined)
    return [forbidden('at most one of `sinceTime` or `sinceSeconds` may be specified')];
  return atLeast('sinceSeconds', sinceSeconds, 1, positive);
}

function streamErrors(stream: string, tailLines: number | undefined): FieldError[] {
  if (stream === '') return [];
  if (!(STREAMS as readonly string[]).includes(stream)) {
    const supported = STREAMS.map((name) => JSON.stringify(name)).join(', ');
    return [
      {
        reason: 'FieldValueNotSupported',
        field: 'stream',
        message: `Unsupported value: ${JSON.stringify(stream)}: supported values: ${supported}`,
      },
    ];
  }
  return stream !== 'All' && tailLines !== undefined
    ? [forbidden('`tailLines` and specific `stream` are mutually exclusive for now')]
    : [];
}
