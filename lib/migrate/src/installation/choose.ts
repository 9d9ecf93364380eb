import { Refused } from '@haptic/core/contract';
import type { Candidate } from '../candidates.ts';
import type { Inventory } from '../inventory.ts';
import type { Report } from '../report.ts';
import { installationsIn, namedInstallation } from './find.ts';
import { claim, installationName, type Installation } from './installation.ts';

export interface Choice {
  /** One for each controller of the candidates. */
  readonly installations: readonly Installation[];
  readonly candidates: readonly Candidate[];
  readonly skipped: Report['skipped'];
}

/**
 * Chooses one installation of each controller: the one that serves most Ingresses. Those of the others are skipped, because one HAPTIC for
 * both would put the hosts of an internal installation on a public address.
 * `named` is the ConfigMap of the installation to take. `keepsAll` keeps the Ingresses that no installation serves.
 * @throws Refused
 */
export function chooseInstallations(
  all: readonly Candidate[],
  inventory: Inventory,
  { named, keepsAll }: { readonly named: string | undefined; readonly keepsAll: boolean },
): Choice {
  const found = installationsIn(inventory);
  const byController = Map.groupBy(all, ({ controller }) => controller);
  if (named !== undefined && byController.size > 1)
    throw new Refused(
      '--controller-config and --controller-values need the Ingresses of one controller; choose them with --class',
    );
  const skipped = new Map<Candidate, string>();
  const installations = [...byController].map(([controller, candidates]) => {
    const own = found.filter((one) => one.controller === controller);
    const owners = new Map(
      [...new Set(candidates.map(({ className }) => className))].map((name) => [
        name,
        ownersOf(name, own, inventory),
      ]),
    );
    const served = (one: Installation): number =>
      candidates.filter(({ className }) => owners.get(className)!.includes(one)).length;
    const chosen =
      named === undefined
        ? most(own, served, controller)
        : namedInstallation(own, controller, named, inventory);
    const servesAny = chosen !== undefined && served(chosen) > 0;
    for (const candidate of candidates) {
      const { className } = candidate;
      const [first, ...others] = owners.get(className)!;
      if (first && chosen && own.includes(chosen) && ![first, ...others].includes(chosen))
        skipped.set(
          candidate,
          `${installationName(first)} serves its class; move it to a release of its own with --class '${className}'`,
        );
      else if (chosen?.workload && !keepsAll) {
        const why = whyUnserved(candidate, chosen, servesAny && first === undefined);
        if (why)
          skipped.set(
            candidate,
            `${installationName(chosen)} ignores it: ${why}; --from ${controller} includes it`,
          );
      }
    }
    return chosen ?? { controller, flags: new Map() };
  });
  return {
    installations,
    candidates: all.filter((candidate) => !skipped.has(candidate)),
    skipped: [...skipped].map(([{ namespace, name }, reason]) => ({ namespace, name, reason })),
  };
}

/** Why ingress-nginx does not serve an Ingress. HAPTIC must not put it on an address unnoticed. */
function whyUnserved(
  { namespace, className }: Candidate,
  { controller, flags }: Installation,
  isForeign: boolean,
): string | undefined {
  if (controller !== 'ingress-nginx') return undefined;
  if ((flags.get('watch-namespace') || namespace) !== namespace) return 'it watches another namespace';
  if (!isForeign) return undefined;
  return className === '' ? 'it has no class' : `its flags do not name the class ${className}`;
}

function most(
  all: readonly Installation[],
  served: (one: Installation) => number,
  controller: string,
): Installation | undefined {
  const [first, second] = all.toSorted((a, b) => served(b) - served(a));
  const isTie = first && second && served(first) === served(second) && served(first) === 0;
  if (!isTie) return first;
  throw new Refused(
    `${controller} is installed several times (${all.map(installationName).join(', ')}); choose one with --class and --controller-config`,
  );
}

function ownersOf(className: string, all: readonly Installation[], inventory: Inventory): Installation[] {
  const best = Math.max(1, ...all.map((one) => claim(one, className, inventory)));
  return all.filter((one) => claim(one, className, inventory) === best);
}
