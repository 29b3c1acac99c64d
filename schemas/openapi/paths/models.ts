/** The JSON schemas of Kubernetes' types, from which the OpenAPI documents are generated. */

export interface ModelField {
  name: string;
  required: boolean;
  /** The TypeScript type, as text on one line. */
  type: string;
  description: string;
}

export interface Model {
  /** Full definition name, `io.k8s.api.apps.v1.Deployment`. */
  schema: string;
  description: string;
  /** Undefined for an alias of a scalar (Quantity, Time). */
  fields: ModelField[] | undefined;
  gvk?: { group: string; version: string; kind: string };
  /** The path of the compiled validator. Without one, the types in `fields` are taken as they are. */
  validator?: string;
}

export interface Models {
  models: Map<string, Model>;
  /** Maps the type names used in the declarations to full definition names. */
  names: Map<string, string>;
}
