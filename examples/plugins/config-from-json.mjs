import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { definePlugin, readYaml, z } from 'haptic/contract';

/** Takes the configuration from a JSON file that another program writes. */
export default definePlugin({
  name: 'config-from-json',
  apiVersion: 1,
  options: z.strictObject({ libraries: z.array(z.string()), file: z.string() }),
  setup({ name, hooks }, { libraries, file }) {
    hooks.load.tapPromise(name, async (set) => {
      const sources = [];
      for (const path of libraries) {
        const [library] = readYaml(path, await readFile(path, 'utf8'));
        sources.push({ kind: 'library', name: basename(path, '.yaml'), spec: library.value });
      }
      const spec = JSON.parse(await readFile(file, 'utf8'));
      set.provide([...sources, { kind: 'config', name: 'config', spec }]);
    });
  },
});
