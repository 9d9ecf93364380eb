import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import { annotationPages } from './annotations.ts';
import { configurationPage } from './configuration.ts';
import { featureReferencePage } from './features.ts';
import { servicesPage } from './services.ts';
import { templateReferencePage } from './template-reference.ts';
import { valuesPage } from './values.ts';

const docs = fileURLToPath(new URL('../../docs/reference/', import.meta.url));

/** The generated pages by their paths. */
export async function pages(): Promise<Readonly<Record<string, string>>> {
  const texts = {
    ...(await annotationPages()),
    'configuration.md': configurationPage(),
    'feature-reference.md': featureReferencePage(),
    'services.md': await servicesPage(),
    'values.md': valuesPage(),
    'template-reference.md': await templateReferencePage(),
  };
  const formatted = Object.entries(texts).map(async ([name, text]) => {
    const filepath = `${docs}${name}`;
    return [filepath, await format(text, { ...(await resolveConfig(filepath)), filepath })] as const;
  });
  return Object.fromEntries(await Promise.all(formatted));
}
