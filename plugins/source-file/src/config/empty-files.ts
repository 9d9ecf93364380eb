import type { Log } from '@haptic/core/contract';
import type { FileTree } from '../files/file-tree.ts';
import type { ConfigDocument } from './read-config-file.ts';

/**
 * Returns a function that warns once of each file of the configuration that holds nothing, and of a folder without files. A failed export
 * leaves such a file, and every setting would fall back to its default unnoticed.
 */
export function emptyFileWarner(
  tree: FileTree<readonly ConfigDocument[]>,
  { config, libraries }: { readonly config?: string | undefined; readonly libraries: readonly string[] },
  log: Log,
): () => void {
  let warned: readonly string[] = [];
  return () => {
    if (config === undefined || tree.unread().length > 0) return;
    const own = [...tree.values()].filter(([path]) => !libraries.includes(path));
    const messages =
      own.length === 0
        ? [`${config} has no .yaml, .yml or .json file, so the defaults apply`]
        : own.flatMap(([path, { value }]) =>
            value.length > 0 ? [] : `${path} is empty, so it sets nothing`,
          );
    for (const message of messages) if (!warned.includes(message)) log.warn({}, message);
    warned = messages;
  };
}
