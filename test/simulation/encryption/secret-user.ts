/** Writes Secrets, and checks that each acknowledged one stays readable. */
import type { World } from '../../../simulator/world/world.js';
import type { ApiClient } from '../api-client.js';

const SECRETS = '/api/v1/namespaces/default/secrets';
const INVARIANT = 'an acknowledged Secret stays readable';

export class SecretUser {
  /** By name: the last acknowledged value, and the later ones whose outcome is unknown. */
  readonly #possible = new Map<string, string[]>();
  #writes = 0;

  constructor(
    private readonly world: World,
    private readonly client: ApiClient,
  ) {}

  /** Puts `text` into the value and into a label. */
  async write(name: string, text: string): Promise<void> {
    const label = `${text}-${++this.#writes}`;
    const value = btoa(label);
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name, labels: { label } }, data: { value } };
    const target = `${SECRETS}/${name}?fieldManager=user`;
    const answer = await this.client.request('PATCH', target, secret, 'application/apply-patch+yaml');
    if (answer.kind === 'unknown') this.#possible.get(name)?.push(value);
    if (answer.kind !== 'answered') return;
    if (answer.code < 300) this.#possible.set(name, [value]);
    else this.world.broken(INVARIANT, `the update of ${name} got ${answer.code}`);
  }

  /** The control plane must be serving. */
  async readAll(): Promise<void> {
    if (this.#possible.size === 0) this.world.broken('Secrets can be written', 'none was acknowledged');
    for (const [name, values] of this.#possible) {
      const answer = await this.client.request('GET', `${SECRETS}/${name}`);
      const data = answer.kind === 'answered' ? (answer.body['data'] as { value?: string } | undefined) : undefined;
      if (!values.includes(data?.value ?? '')) this.world.broken(INVARIANT, `${name} has ${data?.value}`);
    }
  }
}
