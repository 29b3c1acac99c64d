/**
 * Serves `/healthz`, `/livez` and `/readyz` as plain text, with one line per check on `?verbose` or after a failure.
 */
import type { ApiResponse } from '../api-request.js';
import type { Query } from '../query.js';
import { textResponse } from '../respond.js';
import type { HealthResults } from './health-results.js';

export interface HealthCheck {
  readonly name: string;
  /** The endpoints besides /healthz that include this check. It can be requested by name under any endpoint. */
  readonly endpoints: readonly ('livez' | 'readyz')[];
  /** Returns a short reason, or undefined if the check passes. */
  failure(): string | undefined | Promise<string | undefined>;
  /** Problems that all gateways share, so that failing the check would not help. They are shown to anonymous clients. */
  warnings?(): readonly string[];
}

const endpoints = ['healthz', 'livez', 'readyz'] as const;
export type HealthEndpoint = (typeof endpoints)[number];

interface Result {
  readonly name: string;
  readonly isExcluded?: boolean;
  readonly failure: string | undefined;
}

/** `ping` and `log` pass whenever the server responds, because the same thread writes the log. */
const ANSWERING: readonly HealthCheck[] = ['ping', 'log'].map((name) => ({
  name,
  endpoints: ['livez', 'readyz'],
  failure: () => undefined,
}));

export class HealthChecks {
  readonly #checks: readonly HealthCheck[];

  constructor(
    checks: readonly HealthCheck[],
    readonly results: HealthResults,
  ) {
    this.#checks = [...ANSWERING, ...checks];
  }

  /** The paths of all endpoints and of their individual checks. */
  get paths(): string[] {
    return endpoints.flatMap((endpoint) => [`/${endpoint}`, ...this.#checks.map(({ name }) => `/${endpoint}/${name}`)]);
  }

  async answer(endpoint: HealthEndpoint, name: string | undefined, query: Query): Promise<ApiResponse> {
    if (name !== undefined) return this.#checkOne(name);
    const selected = this.#checks.filter((check) => endpoint === 'healthz' || check.endpoints.includes(endpoint));
    const excluded = new Set(query.all('exclude'));
    const results = await Promise.all(selected.map((check) => resultOf(check, excluded.has(check.name))));
    for (const result of results)
      if (!result.isExcluded) this.results.observe(result.name, endpoint, result.failure === undefined);
    const isHealthy = results.every(({ failure }) => failure === undefined);
    if (isHealthy && !query.has('verbose')) return textResponse(200, 'ok');
    const unknown = [...excluded].filter((wanted) => !this.#checks.some((check) => check.name === wanted)).sort();
    const warnings = selected.flatMap((check) => check.warnings?.() ?? []).map((warning) => `warn: ${warning}`);
    const lines = [...results.map((result) => lineOf(result)), ...warnings, ...unknownLines(unknown)];
    const verdict = isHealthy ? `${endpoint} check passed` : `${endpoint} check failed`;
    return textResponse(isHealthy ? 200 : 500, `${[...lines, verdict].join('\n')}\n`);
  }

  async #checkOne(name: string): Promise<ApiResponse> {
    const check = this.#checks.find((candidate) => candidate.name === name);
    if (!check) return textResponse(404, '404 page not found\n');
    const { failure } = await resultOf(check);
    return failure === undefined ? textResponse(200, 'ok') : textResponse(500, `internal server error: ${failure}\n`);
  }
}

async function resultOf(check: HealthCheck, isExcluded = false): Promise<Result> {
  if (isExcluded) return { name: check.name, isExcluded, failure: undefined };
  try {
    return { name: check.name, failure: await check.failure() };
  } catch (error) {
    return { name: check.name, failure: error instanceof Error ? error.message : String(error) };
  }
}

const unknownLines = (names: readonly string[]): string[] =>
  names.length === 0
    ? []
    : [
        `warn: some health checks cannot be excluded: no matches for ${names.map((name) => JSON.stringify(name)).join(',')}`,
      ];

function lineOf({ name, failure, isExcluded }: Result): string {
  if (isExcluded) return `[+]${name} excluded: ok`;
  return failure === undefined ? `[+]${name} ok` : `[-]${name} failed: reason withheld`;
}
