import { spawn, type ChildProcess } from 'node:child_process';

/**
 * Reads lines `process <pid>`, `folder <path>`, `link <name>` and `cgroup <path>`. When its input ends, which it does whenever the test
 * runner ends, it kills the processes and removes the rest. It runs in a separate session, which signals to the runner's process group do
 * not reach.
 */
const script = `
pids= ; folders= ; links= ; cgroups= ; finished=
while IFS=' ' read -r kind value; do
  case $kind in
    process) pids="$pids $value" ;;
    ended) pids=$(printf '%s\\n' $pids | grep -vx "$value") ;;
    folder) folders="$folders
$value" ;;
    link) links="$links $value" ;;
    cgroup) cgroups="$cgroups $value" ;;
    done) finished=yes; break ;;
  esac
done
[ -n "$finished" ] || [ -z "$pids" ] || kill -KILL $pids 2>/dev/null
# The kernel removes a link some time after its namespace. Until then, its routes lead nowhere.
for link in $links; do ip link delete "$link" 2>/dev/null; done
# A cgroup can be removed when it is empty, which takes a moment after the kill.
for cgroup in $cgroups; do
  for attempt in $(seq 50); do
    [ -d "$cgroup" ] || break
    find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null
    [ ! -d "$cgroup" ] || sleep 0.1
  done
done
[ -z "$finished" ] || exit 0
printf '%s\\n' "$folders" | while IFS= read -r folder; do
  [ -n "$folder" ] || continue
  # What a killed process was writing may still appear for a moment.
  for attempt in 1 2 3 4 5; do rm -rf -- "$folder" 2>/dev/null && break; sleep 0.2; done
done
`;

/** Kills the processes of a test runner and removes its folders, links and cgroups, also if the runner is killed. */
export class Guard {
  readonly #child: ChildProcess;

  constructor() {
    // Without the mark of `endChildrenWithThisProcess`, since the guard must outlive the runner.
    const env = { PATH: process.env['PATH'] };
    this.#child = spawn('sh', ['-c', script], { env, detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
    this.#child.stdin?.on('error', () => undefined);
    this.#child.unref();
  }

  process(pid: number): void {
    this.#tell(`process ${pid}`);
  }

  /** Call this when a process has ended: another process may get its id. */
  ended(pid: number): void {
    this.#tell(`ended ${pid}`);
  }

  folder(path: string): void {
    this.#tell(`folder ${path}`);
  }

  /** Deletes the network interface at the end. */
  link(name: string): void {
    this.#tell(`link ${name}`);
  }

  /** Removes the cgroup and those below it at the end. */
  cgroup(path: string): void {
    this.#tell(`cgroup ${path}`);
  }

  /** Call this when all processes have ended and the folders are removed. */
  dismiss(): void {
    this.#tell('done');
    this.#child.stdin?.end();
  }

  #tell(line: string): void {
    this.#child.stdin?.write(`${line}\n`);
  }
}
