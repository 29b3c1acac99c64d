/** The syntax tree of a YAML document, before scalars are resolved to values. */

export type YamlNode = YamlScalar | YamlSequence | YamlMapping | YamlAlias;

interface Positioned {
  /** The 1-based line on which the node starts. */
  readonly line: number;
}

interface Tagged extends Positioned {
  /** `tag:yaml.org,2002:int` for `!!int`. Set afterwards if the tag is on an earlier line than the content. */
  tag?: string;
}

export interface YamlScalar extends Tagged {
  readonly kind: 'scalar';
  readonly text: string;
  /** Unquoted, so it may resolve to a number, a boolean or null. */
  readonly isPlain: boolean;
}

export interface YamlSequence extends Tagged {
  readonly kind: 'sequence';
  readonly items: YamlNode[];
}

export interface YamlMapping extends Tagged {
  readonly kind: 'mapping';
  readonly entries: [key: YamlNode, value: YamlNode][];
}

export interface YamlAlias extends Positioned {
  readonly kind: 'alias';
  readonly name: string;
  readonly target: YamlNode;
}
