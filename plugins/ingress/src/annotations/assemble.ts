import {
  backendFeaturesProblem,
  featuresProblem,
  isKnownHash,
  mayGuard,
  protects,
  type BasicAuth,
  type Rule,
} from '@haptic/routing';
import type { Context } from './context.ts';
import { conversion } from './conversion.ts';
import { Evaluation, isOn, type Evaluated } from './evaluate.ts';
import { setField, type Model } from './model.ts';
import { readers } from './readers/index.ts';
import { appends } from './respell.ts';
import { OWN_PREFIX } from './row.ts';
import type { Translated } from './syntaxes/syntax.ts';
import type { AnnotationTables, Dialect } from './tables.ts';

const reading = conversion(({ content: { feature, syntax } }, value, sibling, context): unknown => {
  if (feature === undefined) return undefined;
  return syntax === undefined ? value.parsed : readers[syntax]!(value, { sibling, context });
});

/** Builds the feature model from HAPTIC annotations. A feature that the route compiler would refuse is left out. */
export function assemble(
  tables: AnnotationTables,
  sources: readonly Evaluated<Translated>[],
  dialect: Dialect | undefined,
  context: Context,
): { readonly model: Model; readonly evaluated: readonly Evaluated<unknown>[] } {
  const own = new Evaluation(tables, reading, context);
  const entryOf = (short: string): Evaluated<unknown> | undefined => {
    const row = tables.under(OWN_PREFIX, short);
    return row && own.entryOf(row);
  };
  for (const short in dialect?.implies) {
    // An operator takes an entry away by an empty value.
    const entry = dialect.implies[short] === '' ? undefined : entryOf(short);
    if (entry !== undefined) entry.text = dialect.implies[short];
  }
  for (const { row, result } of sources) {
    const spelling = result?.spelling;
    for (const short in spelling) {
      const [entry, text] = [entryOf(short), spelling[short]!];
      if (entry === undefined) continue;
      entry.text = entry.text !== undefined && appends(row, entry.row) ? `${entry.text}\n${text}` : text;
    }
  }
  for (const row of tables.defaults) if (row.field.length > 0) own.entryOf(row);
  const evaluated = own.run();
  if (tables.settings.useDefaults) for (const entry of evaluated) keepDefaultRules(entry, context);
  for (const entry of evaluated) if (entry.row.content.syntax === 'users') dropLockedUsers(entry);
  let model = modelOf(evaluated);
  if (problemOf(model) !== undefined) {
    dropRefused(evaluated, model);
    model = modelOf(evaluated);
  }
  if (model.tls?.passthrough)
    refuseProtections(
      evaluated.filter((entry) => !onlyEditsForAll(entry, dialect)),
      checksRequests,
      'HAProxy cannot check requests that it passes through encrypted',
    );
  if (model.backend?.tcp)
    refuseProtections(evaluated, isNotForTcp, 'a TCP port checks only allow and deny lists');
  return { model, evaluated };
}

/** The operator's default rules are not replaced: they run before those of the Ingress. */
function keepDefaultRules(entry: Evaluated<unknown>, context: Context): void {
  const { row, value, result } = entry;
  if (
    row.content.syntax !== 'rules' ||
    row.default === undefined ||
    value === row.default ||
    !Array.isArray(result)
  )
    return;
  entry.result = [
    ...(reading(row, row.default, () => undefined, context).result as readonly unknown[]),
    ...result,
  ];
}

/** As in nginx and Apache, a locked or unknown hash keeps out its own user alone. The message names no user, since Events are not secret. */
function dropLockedUsers(entry: Evaluated<unknown>): void {
  const users = (entry.result ?? []) as BasicAuth['users'];
  const index = users.findIndex(({ hash }) => !isKnownHash(hash));
  if (index === -1) return;
  const locked = new Set(users.flatMap(({ name, hash }) => (isKnownHash(hash) ? [] : name)));
  entry.result = users.filter(({ name }) => !locked.has(name));
  const more = locked.size > 1 ? `, as for ${locked.size - 1} more` : '';
  const message = `user ${index + 1} cannot sign in: the hash is locked or unknown${more}`;
  entry.problem ??= { kind: 'inactive', message, isPartial: true };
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
      const entries = evaluated.filter(({ row }) => row.field[0] === part && row.field[1] === field);
      // The other annotations of a guard are not at fault if its Secret is missing, and admission lets a Secret come later.
      const isExplained = entries.some(lacksObjectOfGuard);
      for (const entry of entries.filter(({ result }) => result !== undefined)) {
        if (!isExplained) entry.problem = { kind: 'invalid', message };
        delete entry.result;
      }
    }
  }
}

function lacksObjectOfGuard({ row, problem }: Evaluated<unknown>): boolean {
  return row.content.security && problem?.kind === 'missing' && !problem.isPartial;
}

/** The fields besides guards of routes that check a request. */
const OTHER_CHECKS = new Set(['hostRules', 'clientCertificates']);

function checksRequests([part, name = '']: readonly string[]): boolean {
  return part === 'route' ? mayGuard(name) : OTHER_CHECKS.has(name);
}

/** Whether these are the rules that a dialect gives every Ingress, and none of them refuses requests. */
function onlyEditsForAll({ row, text, result }: Evaluated<unknown>, dialect: Dialect | undefined): boolean {
  const isImplied = row.name === `${OWN_PREFIX}rules` && text === dialect?.implies['rules'];
  return isImplied && text !== undefined && !protects({ rules: (result ?? []) as readonly Rule[] });
}

function isNotForTcp(field: readonly string[]): boolean {
  const [, name] = field;
  return (
    name === 'snippet' ||
    name === 'conditions' ||
    (checksRequests(field) && name !== 'allow' && name !== 'deny')
  );
}

function refuseProtections(
  evaluated: readonly Evaluated<unknown>[],
  isRefused: (field: readonly string[]) => boolean,
  message: string,
): void {
  for (const entry of evaluated) {
    const { field, content } = entry.row;
    if (!isRefused(field) || !content.security || !isOn(entry.value)) continue;
    entry.problem = { kind: 'unsupported', message };
  }
}
