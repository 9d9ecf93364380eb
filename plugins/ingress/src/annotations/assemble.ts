import { backendFeaturesProblem, featuresProblem } from '@haptic/routing';
import type { Context } from './context.ts';
import { evaluate, isOn, type Evaluated } from './evaluate.ts';
import { setField, type Model } from './model.ts';
import { readers } from './readers/index.ts';
import type { AnnotationTables } from './tables.ts';

/** Builds the feature model from annotations of HAPTIC. A feature that the route compiler would refuse is left out. */
export function assemble(
  tables: AnnotationTables,
  own: ReadonlyMap<string, { readonly value: string }>,
  context: Context,
): { readonly model: Model; readonly evaluated: readonly Evaluated<unknown>[] } {
  const defaults = tables.followers('').filter(({ content }) => content.feature !== undefined);
  const evaluated = evaluate(tables, own, defaults, (row, value, sibling) => {
    const { feature, syntax } = row.content;
    if (feature === undefined) return undefined;
    return syntax === undefined ? value.parsed : readers[syntax]!(value, { sibling, context });
  });
  let model = modelOf(evaluated);
  if (problemOf(model) !== undefined) {
    dropRefused(evaluated, model);
    model = modelOf(evaluated);
  }
  if (model.tls?.passthrough)
    refuseProtections(
      evaluated,
      CHECKS_OF_REQUESTS,
      'HAProxy cannot check requests that it passes through encrypted',
    );
  if (model.backend?.tcp)
    refuseProtections(evaluated, NOT_FOR_TCP, 'a TCP port checks only allow and deny lists');
  return { model, evaluated };
}

function modelOf(evaluated: readonly Evaluated<unknown>[]): Model {
  const model = {};
  for (const { row, result } of evaluated) if (result !== undefined) setField(model, row.field, result);
  return model;
}

function problemOf({ route, backend }: Model): string | undefined {
  return (route && featuresProblem(route)) ?? (backend && backendFeaturesProblem(backend));
}

/** Checks the features one by one, so that a mistake in one leaves the others in effect. */
function dropRefused(evaluated: readonly Evaluated<unknown>[], model: Model): void {
  for (const part of ['route', 'backend'] as const) {
    for (const [field, value] of Object.entries(model[part] ?? {})) {
      const message = problemOf({ [part]: { [field]: value } });
      if (message === undefined) continue;
      for (const entry of evaluated.filter(
        ({ row, result }) => result !== undefined && row.field[0] === part && row.field[1] === field,
      )) {
        entry.problem = { kind: 'invalid', message };
        delete entry.result;
      }
    }
  }
}

const CHECKS_OF_REQUESTS = new Set([
  'allow',
  'deny',
  'basicAuth',
  'externalAuth',
  'rules',
  'hostRules',
  'waf',
  'clientCertificates',
]);

const NOT_FOR_TCP = new Set([...CHECKS_OF_REQUESTS, 'limits', 'snippet', 'conditions']).difference(
  new Set(['allow', 'deny']),
);

function refuseProtections(
  evaluated: readonly Evaluated<unknown>[],
  fields: ReadonlySet<string>,
  message: string,
): void {
  for (const entry of evaluated) {
    const { field, content } = entry.row;
    if (!fields.has(field[1]!) || !content.security || !isOn(entry.value)) continue;
    entry.problem = { kind: 'unsupported', message };
  }
}
