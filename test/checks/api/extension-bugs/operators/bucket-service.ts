/** An external system, and its fake. */
export class NoSuchBucketError extends Error {}

export interface BucketService {
  /** Returns the bucket's ID. Repeating a call with the same token returns the same bucket. */
  create(token?: string): Promise<string>;
  /** Throws NoSuchBucketError. */
  remove(id: string): Promise<void>;
  find(token: string): Promise<string | undefined>;
}

export function connect(): BucketService {
  throw new Error('a test must use the fake');
}

export class FakeBucketService implements BucketService {
  /** The tokens by ID. */
  readonly buckets = new Map<string, string | undefined>();
  #count = 0;

  async create(token?: string): Promise<string> {
    const id = this.#idOf(token) ?? `bucket-${++this.#count}`;
    this.buckets.set(id, token);
    return id;
  }

  async remove(id: string): Promise<void> {
    if (!this.buckets.delete(id)) throw new NoSuchBucketError(`${id} does not exist`);
  }

  async find(token: string): Promise<string | undefined> {
    return this.#idOf(token);
  }

  #idOf(token: string | undefined): string | undefined {
    return token === undefined ? undefined : [...this.buckets].find(([, other]) => other === token)?.[0];
  }
}
