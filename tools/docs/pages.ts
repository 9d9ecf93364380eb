import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import { annotationPages } from './annotations.ts';
import { commandsPage } from './commands.ts';
import { configurationPage } from './configuration.ts';
import { eventsPage } from './events.ts';
import { featureReferencePage } from './features.ts';
import { signposts } from './former-names.ts';
import { metricsPage } from './metrics.ts';
import { pluginApiPage } from './plugin-api.ts';
import { pluginOptionsPage } from './plugin-options.ts';
import { servicesPage } from './services.ts';
import { settingsPage } from './settings.ts';
import { templateReferencePage } from './template-reference.ts';
import { valuesPage } from './values.ts';

const docs = fileURLToPath(new URL('../../docs/', import.meta.url));

/** The generated pages by their paths. */
export async function pages(): Promise<Readonly<Record<string, string>>> {
  const reference = {
    ...(await annotationPages()),
    'commands.md': await commandsPage(),
    'events.md': eventsPage(),
    'metrics.md': metricsPage(),
    'plugin-api.md': await pluginApiPage(),
    'plugin-options.md': pluginOptionsPage(),
    'settings.md': settingsPage(),
    'configuration.md': configurationPage(),
    'feature-reference.md': featureReferencePage(),
    'services.md': await servicesPage(),
    'values.md': valuesPage(),
    'template-reference.md': await templateReferencePage(),
  };
  const texts = [
    ...Object.entries(reference).map(([name, text]) => [`reference/${name}`, text] as const),
    ...Object.entries(signposts()),
  ];
  const formatted = texts.map(async ([name, text]) => {
    const filepath = `${docs}${name}`;
    return [filepath, await format(text, { ...(await resolveConfig(filepath)), filepath })] as const;
  });
  return Object.fromEntries(await Promise.all(formatted));
}
