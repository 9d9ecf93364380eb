import { definePlugin, TEMPLATE_NAMES, z } from 'haptic/contract';

/** Adds `networksOf(office)` to the functions that templates may call. */
export default definePlugin({
  name: 'office-networks',
  apiVersion: 1,
  options: z.strictObject({ offices: z.record(z.string(), z.array(z.string())) }),
  setup({ use }, { offices }) {
    use(TEMPLATE_NAMES).helper({
      name: 'networksOf',
      signature: 'networksOf(office) → list',
      doc: 'The networks of an office.',
      minArgs: 1,
      maxArgs: 1,
      call(office) {
        if (!Object.hasOwn(offices, office)) throw new Error(`there is no office ${JSON.stringify(office)}`);
        return offices[office];
      },
    });
  },
});
