import { existsSync } from 'node:fs';

export const KEEP_RUNNING = '--keep-running';

/**
 * Starts its arguments again when they end. It gives up on a program that ends by itself within ten seconds, or is killed that early five
 * times in a row, so that a mistake shows as a failed container.
 */
const LOOP = `
trap 'stopping=1; kill -TERM $child 2>/dev/null' TERM INT
stopping= early=0
while :; do
  begun=$(date +%s)
  "$@" & child=$!
  [ -z "$stopping" ] || kill -TERM $child
  wait $child; status=$?
  [ -z "$stopping" ] || { wait; exit 0; }
  if [ $(($(date +%s) - begun)) -ge 10 ]; then early=0
  elif [ $status -gt 128 ] && [ $early -lt 4 ]; then early=$((early + 1))
  else exit $status
  fi
  echo '{"level":"error","status":'$status',"msg":"the agent ended; starting it again"}' >&2
done`;

/**
 * With the flag, replaces this process by a shell that keeps the agent running. The kubelet takes a pod out of its Services while any of its
 * containers restarts, although HAProxy serves on. A shell takes 1 MiB, where a second Node.js would take 40.
 */
export function keepRunning(args: readonly string[]): void {
  if (args[0] !== 'agent' || !args.includes(KEEP_RUNNING) || !existsSync('/bin/sh')) return;
  const program = [process.execPath, ...process.execArgv, process.argv[1]!];
  const rest = args.filter((arg) => arg !== KEEP_RUNNING);
  process.execve?.('/bin/sh', ['sh', '-c', LOOP, 'haptic', ...program, ...rest], process.env);
}
