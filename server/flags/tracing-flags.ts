/** The flags that turn on tracing, for every command that runs a host or a gateway. */
import { type Command, InvalidArgumentError } from 'commander';
import { parseUrl } from '../../schemas/go/url.js';

export interface TracingFlags {
  readonly tracingEndpoint?: string | undefined;
  readonly tracingSampleRatio?: number | undefined;
}

function parseEndpoint(text: string): string {
  if (!/^https?:\/\/[^/?#@\s:][^/?#@\s]*(\/[^?#\s]*)?$/.test(text) || typeof parseUrl(text) === 'string')
    throw new InvalidArgumentError('Must be an HTTP URL without credentials, such as http://127.0.0.1:4318.');
  return text;
}

function parseRatio(text: string): number {
  if (!/^(0(\.\d+)?|1(\.0+)?)$/.test(text)) throw new InvalidArgumentError('Must be a number from 0 to 1.');
  return Number(text);
}

export const withTracingEndpoint = (command: Command): Command =>
  command.option(
    '--tracing-endpoint <url>',
    'OTLP/HTTP receiver for traces of API writes, e.g. http://127.0.0.1:4318 (default: no tracing)',
    parseEndpoint,
  );

/** For commands that serve the API, where traces begin. */
export const withTracing = (command: Command): Command =>
  withTracingEndpoint(command).option(
    '--tracing-sample-ratio <ratio>',
    'Share of API writes that are traced, from 0 to 1; requires --tracing-endpoint (default: 1)',
    parseRatio,
  );
