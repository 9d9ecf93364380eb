import { sha256 } from '@haptic/core/tools';
import { rendererPlugin, type TemplateEngine } from './plugin.ts';
import { Compiler, createNames } from './templates/index.ts';

export { Renderer, type Compile } from './render/renderer.ts';
export { rendererPlugin, type TemplateEngine } from './plugin.ts';

function shippedEngine(): TemplateEngine {
  const names = createNames(sha256);
  const compiler = new Compiler(names);
  return {
    names,
    compile(config, dropped) {
      const snippets = dropped.filter(({ kind }) => kind === 'templateSnippets').map(({ name }) => name);
      return compiler.compile(config, new Set(snippets));
    },
  };
}

/** The renderer plugin: runs the templates, builds the render plan, and diffs it against what each pod runs. */
export default rendererPlugin(shippedEngine);
