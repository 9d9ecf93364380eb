import { createLogger } from '@haptic/core/host';
import { AnnotationTables } from '@haptic/ingress';
import { compose } from '@haptic/presets/compose';
import { onceOnlyPreset, type FolderChoice } from '@haptic/presets';

export interface TablesChoice extends Pick<FolderChoice, 'config' | 'annotations'> {
  readonly hostConfig?: string | undefined;
}

/** The annotations of the shipped libraries and of a configuration folder. Needs no HAProxy. */
export async function loadTables({ hostConfig, ...choice }: TablesChoice): Promise<AnnotationTables> {
  const log = createLogger({ level: 'error', destination: process.stderr });
  await using controller = await compose({
    preset: onceOnlyPreset({ haproxyOptional: true }, choice),
    hostConfig,
    log,
  });
  const { pipeline } = controller;
  const config = pipeline.merge(
    await pipeline.load({ signal: new AbortController().signal, caller: 'validate' }),
  );
  return new AnnotationTables(config.annotations, config.settings);
}
