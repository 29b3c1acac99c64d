/** Limits how far aliases can expand a small document. The limits match those of Kubernetes' YAML library. */
import { yaml } from '../../limits.js';
import { yamlError } from './yaml-error.js';
import type { YamlAlias, YamlNode } from './yaml-node.js';

export class AliasBudget {
  readonly #open = new Set<YamlAlias>();
  #nodes = 0;
  #aliased = 0;

  /** Counts a decoded node. Throws YamlSyntaxError if too many nodes come from aliases. */
  count({ line }: YamlNode): void {
    this.#nodes++;
    if (this.#open.size === 0) return;
    this.#aliased++;
    if (
      this.#aliased > yaml.uncheckedAliasedNodes &&
      this.#nodes > yaml.uncheckedNodes &&
      this.#aliased > this.#maxAliased()
    )
      throw yamlError(line, 'document contains excessive aliasing');
  }

  /** Runs `make` to expand an alias. Throws YamlSyntaxError if the alias contains itself. */
  within<T>(alias: YamlAlias, make: () => T): T {
    if (this.#open.has(alias)) throw yamlError(alias.line, `anchor '${alias.name}' value contains itself`);
    this.#open.add(alias);
    const made = make();
    this.#open.delete(alias);
    return made;
  }

  /** Nearly all nodes of a small document may come from aliases, but only a small share of a large one. */
  #maxAliased(): number {
    const { nodesSmall, nodesLarge, aliasedShareSmall, aliasedShareLarge } = yaml;
    const growth = Math.min(Math.max((this.#nodes - nodesSmall) / (nodesLarge - nodesSmall), 0), 1);
    return this.#nodes * (aliasedShareSmall - growth * (aliasedShareSmall - aliasedShareLarge));
  }
}
