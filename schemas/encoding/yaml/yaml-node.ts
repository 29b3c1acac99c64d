/** What a YAML text consists of, before anything is known of its values. */

export type YamlNode = YamlScalar | YamlSequence | YamlMapping | YamlAlias;

interface Placed {
  /** Where it begins; counts from 1. */
  readonly line: number;
}

export interface YamlScalar extends Placed {
  readonly kind: 'scalar';
  readonly text: string;
  /** Without quotes, so that it may be a number, a boolean or null. */
  readonly isPlain: boolean;
  /** `tag:yaml.org,2002:int` for `!!int`. Known last if it stands in a line before the text. */
  tag: string | undefined;
}

export interface YamlSequence extends Placed {
  readonly kind: 'sequence';
  readonly items: YamlNode[];
}

export interface YamlMapping extends Placed {
  readonly kind: 'mapping';
  readonly entries: [key: YamlNode, value: YamlNode][];
}

export interface YamlAlias extends Placed {
  readonly kind: 'alias';
  readonly name: string;
  readonly target: YamlNode;
}
