import { z, type KubeObject, type Proposal, type StoreView } from '@haptic/core/contract';

const object = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({ name: z.string().min(1), namespace: z.string().exactOptional() }),
});

/** The request body of `haptic diff`: the proposed objects, by watch. */
export const proposedSchema = z.object({
  objects: z.record(z.string(), z.array(object)),
  text: z.boolean().default(false),
});

/** The objects as they would be after an apply. Existing ones keep their status and creation time, which decides conflicts. */
export function proposalsOf(
  objects: Readonly<Record<string, readonly KubeObject[]>>,
  view: StoreView,
): readonly Proposal[] {
  return Object.entries(objects).flatMap(([watch, list]) =>
    list.map((proposed) => {
      const live = view.watch(watch).get(proposed.metadata.namespace ?? '', proposed.metadata.name);
      const { uid, creationTimestamp } = live?.metadata ?? {};
      // The resourceVersion is dropped, because the store treats an object with an unchanged one as unchanged.
      const { resourceVersion: _version, ...own } = proposed.metadata;
      const metadata = { ...own, ...(uid && { uid }), ...(creationTimestamp && { creationTimestamp }) };
      return {
        watch,
        object: { ...proposed, metadata, ...(live?.['status'] !== undefined && { status: live['status'] }) },
      };
    }),
  );
}
