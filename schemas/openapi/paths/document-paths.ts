/** Renders paths and operations in OpenAPI 2 or 3. */
import { type Dialect, type Json, refTo } from './document-schemas.js';
import type { Operation, PathItem } from './operation.js';
import { bodyParameterOf, inOrder, pathParametersOf, queryParametersOf } from './parameters.js';

/** Parameters that all operations share are listed once, on the path. */
export function pathItem({ path, operations }: PathItem, dialect: Dialect): Json {
  const common = operations[0]!.parameters.filter((name) =>
    operations.every(({ parameters }) => parameters.includes(name)),
  );
  const named = pathParametersOf(path, operations[0]!.gvk?.kind ?? '', dialect);
  const parameters = inOrder([...named, ...queryParametersOf(common, dialect)]);
  const methods = operations.map((operation) => {
    const own = operation.parameters.filter((name) => !common.includes(name));
    return [operation.method, operationOf({ ...operation, parameters: own }, dialect)];
  });
  return { ...Object.fromEntries(methods), ...(parameters.length > 0 ? { parameters } : {}) };
}

function operationOf(operation: Operation, dialect: Dialect): Json {
  const { action, body, consumes, description, gvk, id, produces, tag } = operation;
  const queries = queryParametersOf(operation.parameters, dialect);
  const parameters = inOrder(body && dialect === 2 ? [bodyParameterOf(body), ...queries] : queries);
  return {
    description,
    operationId: id,
    tags: [tag],
    ...(dialect === 2 ? { consumes, produces, schemes: ['https'] } : {}),
    ...(parameters.length > 0 ? { parameters } : {}),
    ...(body && dialect === 3 ? { requestBody: requestBody(operation, body) } : {}),
    responses: responsesOf(operation, dialect),
    ...(action ? { 'x-kubernetes-action': action } : {}),
    ...(gvk ? { 'x-kubernetes-group-version-kind': gvk } : {}),
  };
}

function requestBody({ consumes, method }: Operation, body: string): Json {
  return { ...(method === 'delete' ? {} : { required: true }), content: contentOf(consumes, refTo(body, 3)) };
}

const meanings: Readonly<Record<number, string>> = { 200: 'OK', 201: 'Created', 202: 'Accepted' };

/** Generated clients decode a response body only for the statuses listed here. */
function responsesOf({ answer, produces, statuses = [] }: Operation, dialect: Dialect): Json {
  const schema = answer ? refTo(answer, dialect) : { type: 'string' };
  const content = dialect === 2 ? { schema } : { content: contentOf(produces, schema) };
  const responses = [200, ...statuses].map((status) => [status, { description: meanings[status], ...content }]);
  return { ...Object.fromEntries(responses), 401: { description: 'Unauthorized' } };
}

const contentOf = (types: readonly string[], schema: Json): Json =>
  Object.fromEntries(types.map((type) => [type, { schema }]));
