/** Reads the Prometheus and Alertmanager that Troupe runs, through the gateway. */
import type { ClusterClient } from '../../../../client/cluster-client.js';

export type Labels = Readonly<Record<string, string>>;

export interface Target {
  readonly labels: Labels;
  readonly health: string;
  readonly lastError: string;
}

export interface Alert {
  readonly labels: Labels;
  readonly state: string;
}

type Received = readonly { readonly labels: Labels }[];

interface Series {
  readonly metric: Labels;
  readonly value?: readonly [number, string];
  readonly values?: readonly (readonly [number, string])[];
}

const RANGE_SECONDS = 900;

export class PrometheusApi {
  #receiving: Promise<Received> | undefined;

  constructor(private readonly client: ClusterClient) {}

  async query(query: string): Promise<readonly Series[]> {
    return (await this.#get<{ result: Series[] }>('query', { query })).result;
  }

  /** Whether a graph of the last 15 minutes would show a number. */
  async hasData(query: string): Promise<boolean> {
    const end = Math.floor(Date.now() / 1000);
    const range = { query, start: String(end - RANGE_SECONDS), end: String(end), step: '30' };
    const { result } = await this.#get<{ result: Series[] }>('query_range', range);
    return result.some(({ values = [] }) => values.some(([, value]) => value !== 'NaN'));
  }

  async targets(): Promise<readonly Target[]> {
    return (await this.#get<{ activeTargets: Target[] }>('targets', { state: 'active' })).activeTargets;
  }

  /** Pending and firing alerts. */
  async alerts(): Promise<readonly Alert[]> {
    return (await this.#get<{ alerts: Alert[] }>('alerts')).alerts;
  }

  async ruleErrors(): Promise<string[]> {
    const { groups } = await this.#get<{ groups: { rules: { name: string; lastError?: string }[] }[] }>('rules');
    return groups.flatMap(({ rules }) =>
      rules.flatMap(({ name, lastError }) => (lastError ? `${name}: ${lastError}` : [])),
    );
  }

  /** The alerts that Alertmanager has received. It serves only eight requests at once, so concurrent calls share one. */
  received(): Promise<Received> {
    this.#receiving ??= this.client.get<Received>('/monitoring/alertmanager/api/v2/alerts').finally(() => {
      this.#receiving = undefined;
    });
    return this.#receiving;
  }

  async #get<T>(path: string, query?: Record<string, string>): Promise<T> {
    return (await this.client.get<{ data: T }>(`/monitoring/prometheus/api/v1/${path}`, query)).data;
  }
}
