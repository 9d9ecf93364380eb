import { setFlagsFromString } from 'node:v8';
import { Command, InvalidArgumentError, Option } from 'commander';
import { parse } from 'yaml';
import { mergeJson, type Json, type JsonObject } from '@haptic/core/contract';
import { createLogger, stopSignal, type LogLevel } from '@haptic/core/host';
import { assertUnused, toYaml, valuesYaml, writeFolder } from '@haptic/migrate/files';
import { planMigration, type Migration, type MigrationOptions } from '@haptic/migrate/migration';
import { VERDICTS, verdictsOf, type Named, type Report, type Verdict } from '@haptic/migrate/report';
import { reportPage } from '@haptic/migrate/report-page';
import { DIALECTS } from '@haptic/presets/shipped-libraries';
import { Negative } from '../exit.ts';
import { examples, shared } from '../flags.ts';
import { reportText } from '../reports/migration.ts';
import type { Terminal } from '../terminal.ts';
import { logLines } from '../up/log-lines.ts';

const FORMATS = {
  text: ({ report }: Migration, { style }: Terminal, isVerbose = false) =>
    reportText(report, style, isVerbose),
  json: ({ report }: Migration) => JSON.stringify(report),
  html: ({ report }: Migration) => reportPage(report),
  yaml: ({ objects }: Migration) => toYaml(...objects),
};

interface MigrateFlags extends Omit<MigrationOptions, 'log' | 'signal' | 'progress'> {
  readonly out?: string;
  readonly verbose?: boolean;
  readonly output: keyof typeof FORMATS;
  readonly failOn: Verdict | 'never';
  readonly logLevel: LogLevel;
}

export function migrateCommand(terminal: Terminal): Command {
  return new Command('migrate')
    .summary('Report what carries over from another ingress controller.')
    .description(
      'Report what carries over from another ingress controller, and translate its installation and Ingresses. Reads folders, or else the cluster, and changes neither.',
    )
    .addOption(shared.resources())
    .addOption(shared.kubeconfig())
    .addOption(shared.context())
    .option('--namespace <name>', 'only the Ingresses of this namespace')
    .option('--class <name>', 'only the Ingresses of this class')
    .addOption(
      new Option('--from <controller>', 'their controller (default: by class and annotations)').choices(
        DIALECTS,
      ),
    )
    .option('--controller-config <ns/name>', 'its ConfigMap (default: by its flags, label or keys)')
    .option(
      '--controller-values <file>',
      'Helm values of ingress-nginx; may be repeated',
      (file, earlier?: string[]) => [...(earlier ?? []), file],
    )
    .option('--variable <name=value>', 'the value of a ${NAME} in files; may be repeated', variable)
    .option(
      '--access-log <file>',
      'a log of ingress-nginx, whose requests are compared; - for standard input',
    )
    .addOption(
      new Option('--to <api>', 'the objects to write').choices(['ingress', 'gateway']).default('ingress'),
    )
    .option('--to-class <name>', 'their IngressClass or GatewayClass', 'haptic')
    .addOption(
      new Option('--gateway <ns/name>', 'the Gateway to write')
        .argParser(named)
        .default(named('haptic/main'), 'haptic/main'),
    )
    .option('--out <dir>', 'a new folder for the objects, values of the chart and the report')
    .addOption(shared.output(Object.keys(FORMATS)))
    .option('--verbose', 'list every annotation and key in the text')
    .addOption(
      new Option('--fail-on <verdict>', 'the mildest verdict that gives exit code 1')
        .choices([...VERDICTS.slice(1), 'never'])
        .default('incomplete'),
    )
    .option('--no-requests', 'send no sample requests through a local HAProxy')
    .addOption(shared.haproxy())
    .option('--set <setting=value>', 'a setting of HAPTIC to assume; may be repeated', setting)
    .addOption(shared.config())
    .addOption(shared.logLevel('error'))
    .addHelpText(
      'after',
      examples([
        'haptic migrate --out ./move',
        'haptic migrate --resources ./kubernetes --fail-on blocked --output json',
        'haptic migrate --access-log nginx.log --output html > report.html',
        'haptic migrate --to gateway --output yaml > gateway.yaml',
      ]),
    )
    .action((flags: MigrateFlags) => migrate(flags, terminal));
}

async function migrate(flags: MigrateFlags, terminal: Terminal): Promise<void> {
  using stop = stopSignal();
  const { out, output } = flags;
  if (out !== undefined) await assertUnused(out);
  // A log makes only garbage, and V8 would answer that with an ever larger heap.
  if (flags.accessLog !== undefined)
    setFlagsFromString('--semi-space-growth-factor=1 --heap-growing-percent=50');
  const log = createLogger({ level: flags.logLevel, destination: logLines(terminal) });
  const progress = (text?: string): void => terminal.progress?.(text);
  const migration = await planMigration({ ...flags, log, signal: stop.signal, progress }).finally(progress);
  const files = out === undefined ? {} : filesOf(migration);
  if (out !== undefined) await writeFolder(out, files);
  terminal.out(FORMATS[output](migration, terminal, flags.verbose));
  // The YAML does not show which annotations were lost, so the report goes to standard error.
  if (output === 'yaml') terminal.err(FORMATS.text(migration, terminal, flags.verbose));
  if (out !== undefined) terminal.err(`\nwrote ${Object.keys(files).join(', ')} to ${out}`);
  else if (output === 'text')
    terminal.err('\n--out DIR writes the translated objects, values of the chart and this report as a page');
  if (fails(migration.report, flags.failOn)) throw new Negative();
}

function filesOf(migration: Migration): Record<string, string> {
  return {
    'report.html': FORMATS.html(migration),
    'report.json': FORMATS.json(migration),
    'values.yaml': valuesYaml(migration.report),
    'takeover.yaml': toYaml(migration.report.takeover),
    [`objects/${migration.report.to}.yaml`]: FORMATS.yaml(migration),
  };
}

function fails(report: Report, mildest: MigrateFlags['failOn']): boolean {
  if (mildest === 'never') return false;
  const failing = VERDICTS.slice(VERDICTS.indexOf(mildest));
  return (
    verdictsOf(report).some((verdict) => failing.includes(verdict)) ||
    report.requests.some(({ outcome }) => outcome === 'failed')
  );
}

function setting(text: string, earlier: JsonObject = {}): JsonObject {
  const [, path, value = ''] = /^(?:settings\.)?([\w.-]+)=(.+)$/.exec(text) ?? [];
  if (path === undefined) throw new InvalidArgumentError('expected a setting such as externalNames=true');
  const nested = path.split('.').reduceRight<Json>((inner, key) => ({ [key]: inner }), parse(value) as Json);
  return mergeJson(earlier, nested as JsonObject);
}

function variable(text: string, earlier: Record<string, string> = {}): Record<string, string> {
  const [, name, value = ''] = /^(\w+)=(.*)$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('expected a variable such as DOMAIN=example.com');
  return { ...earlier, [name]: value };
}

function named(text: string): Named {
  if (!/^[a-z\d][a-z\d-]*\/[a-z\d][a-z\d.-]*$/.test(text))
    throw new InvalidArgumentError('expected namespace/name');
  const [namespace = '', name = ''] = text.split('/');
  return { namespace, name };
}
