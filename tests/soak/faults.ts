/** The faults of the soak test, as lines of a lab scenario. Each fault has ended after its last line. */
import type { SeededRandom } from "../../core/sim/mod.ts";

export interface Fault {
  readonly title: string;
  readonly lines: readonly string[];
  /** Whether all workloads of the host must keep running. */
  readonly sparesWorkloads?: boolean;
}

/** The longest duration causes a failover, and the shortest does not. */
const durationsSeconds = [5, 15, 40];

export function drawFault(random: SeededRandom, host: string, mountUnit: string): Fault {
  const seconds = random.pick(durationsSeconds);
  return random.pick<Fault>([
    {
      title: `the agent of ${host} is killed`,
      lines: [`${host}# systemctl kill -s KILL khutulun`],
      sparesWorkloads: true,
    },
    {
      title: `a container on ${host} is killed`,
      lines: [
        `${host}# set -- $(podman ps --sort names --format '{{.Names}}'); ` +
        `(($# == 0)) || podman kill "\${@:${random.integer(0, 59)} % $# + 1:1}" || true`,
      ],
    },
    {
      title: `${host} loses power`,
      lines: [`lab> kill ${host}`, `h4# sleep ${seconds}`, `lab> start ${host}`],
    },
    { title: `${host} is partitioned`, lines: [`lab> cut ${host} for ${seconds}s`] },
    {
      title: `shared storage hangs on ${host}`,
      lines: [
        `${host}# systemctl kill -s STOP ${mountUnit}; sleep ${seconds}; systemctl kill -s CONT ${mountUnit}`,
      ],
    },
    {
      title: `the disk of ${host} is full`,
      lines: [
        `${host}# fallocate -l 8G /home/fill; head -c 64M /dev/zero >> /home/fill; sleep ${seconds}; rm /home/fill`,
      ],
    },
    { title: `${host} is starved of CPU`, lines: [`lab> starve ${host} for ${seconds}s`] },
  ]);
}
