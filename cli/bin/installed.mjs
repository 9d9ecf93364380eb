#!/usr/bin/env node
// The program of the installed package; the command `haptic` starts it.
const [major] = process.versions.node.split('.').map(Number);
if (major < 24) {
  process.stderr.write(
    `haptic needs Node.js 24 or newer, this is ${process.versions.node}. Install it, or run \`npm install node@24\` in the folder where you run \`npx haptic\`.\n`,
  );
  process.exitCode = 2;
} else {
  const { chooseHaproxy } = await import('../../dist/program/choose-haproxy.js');
  await chooseHaproxy(process.argv.slice(2));
  const { start } = await import('../../dist/program/main.js');
  await start(process.argv.slice(2));
}
