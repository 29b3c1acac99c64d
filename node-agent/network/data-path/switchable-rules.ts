/**
 * Wraps a node's Service rules so that the data path test can add a frontend and try another driver while the node
 * follows the control plane. Calls may overlap; they are applied in order.
 */
import type { Frontend } from '../../../networking/services/frontends.js';
import { frontendKey } from '../services/frontend-elements.js';
import type { DriverChoice, ServiceDriver } from '../services/service-driver.js';
import type { ServiceRules } from '../services/service-rules.js';

export class SwitchableRules implements ServiceRules {
  #frontends = new Map<string, Frontend>();
  #testFrontend: readonly Frontend[] = [];
  #bridged: ReadonlySet<string> = new Set();
  #remotePodRanges: ReadonlySet<string> = new Set();
  #machines: ReadonlySet<string> | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(
    private rules: ServiceRules,
    private readonly driver: DriverChoice,
    private readonly open: (driver: ServiceDriver) => Promise<ServiceRules>,
  ) {}

  frontendAt(at: Pick<Frontend, 'address' | 'protocol' | 'port'>): Frontend | undefined {
    return this.#frontends.get(frontendKey(at));
  }

  load(frontends: readonly Frontend[]): Promise<void> {
    return this.#enqueue(() => {
      this.#frontends = new Map(frontends.map((frontend) => [frontendKey(frontend), frontend]));
      return this.rules.load([...frontends, ...this.#testFrontend]);
    });
  }

  change(frontends: readonly Frontend[], gone: readonly Frontend[]): Promise<void> {
    return this.#enqueue(() => {
      for (const frontend of gone) this.#frontends.delete(frontendKey(frontend));
      for (const frontend of frontends) this.#frontends.set(frontendKey(frontend), frontend);
      return this.rules.change(frontends, gone);
    });
  }

  setBridged(addresses: ReadonlySet<string>): Promise<void> {
    return this.#enqueue(() => this.rules.setBridged((this.#bridged = addresses)));
  }

  setRemotePodRanges(ranges: ReadonlySet<string>): Promise<void> {
    return this.#enqueue(() => this.rules.setRemotePodRanges((this.#remotePodRanges = ranges)));
  }

  setMachines(addresses: ReadonlySet<string>): Promise<void> {
    return this.#enqueue(() => this.rules.setMachines((this.#machines = addresses)));
  }

  check(): Promise<void> {
    return this.#enqueue(() => this.rules.check());
  }

  close(): void {
    this.#isClosed = true;
    this.rules.close();
  }

  /** Adds the test's frontend, or removes it if none is given. */
  setTestFrontend(frontend?: Frontend): Promise<void> {
    return this.#enqueue(() => {
      const gone = this.#testFrontend;
      this.#testFrontend = frontend ? [frontend] : [];
      return this.rules.change(this.#testFrontend, gone);
    });
  }

  /** Replaces all rules with those of another driver, which breaks open connections to Services. */
  switchTo(driver: ServiceDriver): Promise<void> {
    return this.#enqueue(async () => {
      const next = await this.open(driver);
      this.rules.close();
      this.rules = next;
      this.driver.current = driver;
      await next.load([...this.#frontends.values(), ...this.#testFrontend]);
      await next.setBridged(this.#bridged);
      await next.setRemotePodRanges(this.#remotePodRanges);
      if (this.#machines) await next.setMachines(this.#machines);
    });
  }

  /** After `close`, the table may belong to a successor, so it is not touched. */
  #enqueue(work: () => Promise<void>): Promise<void> {
    const done = this.#last.then(() => (this.#isClosed ? undefined : work()));
    this.#last = done.catch(() => {});
    return done;
  }
}
