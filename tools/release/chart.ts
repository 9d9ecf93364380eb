import { execa } from 'execa';
import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseDocument, type Document } from 'yaml';
import { helmBinary } from '../kube/index.ts';

export interface Publisher {
  /** The name of the images, without a tag. */
  readonly repository: string;
  /** The address of the sources. */
  readonly source: string;
}

/** Packs the chart into a folder, with the publisher's image pinned by a digest for each tag. */
export async function packChart(
  { repository, source }: Publisher,
  digests: Readonly<Record<string, string>>,
  out: string,
): Promise<void> {
  await using copy = await mkdtempDisposable(join(tmpdir(), 'haptic-chart-'));
  await cp(join(import.meta.dirname, '../../chart'), copy.path, { recursive: true });
  await edit(join(copy.path, 'values.yaml'), (values) => {
    values.setIn(['image', 'repository'], repository);
    values.setIn(['image', 'digests'], digests);
  });
  await edit(join(copy.path, 'Chart.yaml'), (chart) => {
    chart.set('home', source);
    chart.set('sources', [source]);
  });
  await execa(await helmBinary(), ['package', copy.path, `--destination=${out}`]);
}

/** Keeps the comments, which `helm show values` prints. */
async function edit(file: string, change: (document: Document) => void): Promise<void> {
  const document = parseDocument(await readFile(file, 'utf8'));
  change(document);
  await writeFile(file, document.toString({ lineWidth: 0 }));
}
