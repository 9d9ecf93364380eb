/** `npm run bench` measures modules; with the name of a scenario, or a flag such as `--help`, it measures a controller in a cluster. */
const isScenario = /^(?:start|propagation|churn|killed|corpus|endpoints|-.*)$/.test(process.argv[2] ?? '');
if (process.argv[2] === 'memory') await import('./memory/main.ts');
else if (process.argv[2] === 'installed') await import('./installed/main.ts');
else if (process.argv[2] === 'gateway') await import('./gateway/main.ts');
else await (isScenario ? import('./cluster/main.ts') : import('./modules.ts'));
