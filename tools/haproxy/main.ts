import { anyHaproxy, haproxyBinary, HaproxyUnavailable, isSupported, supportedVersions } from './index.ts';

/** `main.ts [3.4 …]` gets these branches, or all without arguments, and prints their paths. `any` is the best one to be had. */
async function main(minors: readonly string[]): Promise<number> {
  const unsupported = minors.filter((minor) => minor !== 'any' && !isSupported(minor));
  if (unsupported.length > 0) {
    console.error(`not supported: ${unsupported.join(', ')} (there are ${supportedVersions.join(', ')})`);
    return 2;
  }
  let status = 0;
  for (const minor of minors) {
    try {
      const options = { log: console.error };
      console.log(await (minor === 'any' ? anyHaproxy(options) : haproxyBinary(minor, options)));
    } catch (error) {
      if (!(error instanceof HaproxyUnavailable)) throw error;
      console.error(error.message);
      status = 1;
    }
  }
  return status;
}

const minors = process.argv.slice(2);
process.exitCode = await main(minors.length === 0 ? supportedVersions : minors);
