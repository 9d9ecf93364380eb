import { dirname, resolve } from 'node:path';
import { formatProblem, type MergedConfig } from '@haptic/core/contract';
import { compileConfig, lintTemplates } from '@haptic/renderer/templates';
import { Command } from 'commander';
import { shippedLibraries } from '@haptic/presets/shipped-libraries';
import { loadTemplates, type AuthorFlags } from '../authors/load-templates.ts';
import { Negative } from '../exit.ts';
import { examples, mandatory, shared } from '../flags.ts';
import type { Terminal } from '../terminal.ts';

interface LintFlags extends AuthorFlags {
  readonly output: 'text' | 'json';
}

export function lintCommand(terminal: Terminal): Command {
  const config = Object.assign(shared.config(), { description: 'the folder with your config and libraries' });
  return new Command('lint')
    .description(
      'Find unescaped values, unused snippets and macros, and rules that cannot protect (exit code 1).',
    )
    .addOption(mandatory(config))
    .addOption(shared.hostConfig())
    .addOption(shared.output())
    .addHelpText(
      'after',
      examples(['haptic lint --config ./libraries', 'haptic lint --config ./libraries --output json']),
    )
    .action((flags: LintFlags) => lint(flags, terminal));
}

async function lint(flags: LintFlags, { out, style }: Terminal): Promise<void> {
  const { config, names } = await loadTemplates(flags);
  compileConfig(config, names);
  const problems = lintTemplates(config, names, shippedSources(config));
  const { length } = problems;
  if (flags.output === 'json') out(JSON.stringify({ problems }));
  else if (length === 0) out('no problems');
  else {
    for (const problem of problems) out(`${style('warn', `${problem.rule}:`)} ${formatProblem(problem)}`);
    out(
      `${length} ${length === 1 ? 'problem' : 'problems'}; to accept one, write {# lint-ignore RULE: why #} above its line`,
    );
  }
  if (length > 0) throw new Negative();
}

/** Names of the shipped libraries in use. Recognised by their folder, because a user's library may have the same name. */
function shippedSources({ templateSnippets, k8sResources }: MergedConfig): ReadonlySet<string> {
  const folder = dirname(shippedLibraries[0]!);
  const origins = [templateSnippets, k8sResources].flatMap((group) =>
    Object.values(group).map(({ origin }) => origin),
  );
  const shipped = origins.filter(({ position }) => position && dirname(resolve(position.file)) === folder);
  return new Set(shipped.map(({ source }) => source));
}
