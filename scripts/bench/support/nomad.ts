import { globSync } from "node:fs";
import { must, run } from "../../../tests/lab/command.ts";
import { removeGroup } from "../../../tests/lab/reap.ts";
import { registerCleanup, temporaryDirectory } from "../runner/cleanup.ts";
import { markAndSleep, until } from "./agent.ts";

/** Nomad must contact neither its maker nor a cloud's metadata service. */
const configuration = `disable_update_check = true
log_level = "error"
client {
  cpu_total_compute = 4000
  options = { "fingerprint.denylist" = "env_aws,env_azure,env_digitalocean,env_gce,consul,vault" }
}
consul {
  auto_advertise = false
  client_auto_join = false
  server_auto_join = false
}
`;

export async function whyNoNomad(): Promise<string | undefined> {
  if (Deno.uid() !== 0) return "Nomad's namespaces need root";
  if (nomadGroups().length > 0) return "another Nomad has cgroups on this machine";
  if ((await run(["which", "nomad"])).exit === 0) return undefined;
  return "it needs nomad in PATH: micromamba create -p DIR -c conda-forge nomad=1.11";
}

function nomadGroups(): string[] {
  return globSync(["/sys/fs/cgroup/nomad.slice", "/sys/fs/cgroup/*/nomad"]);
}

/** A Nomad development agent in its own namespaces, whose only network interface is loopback. Its tasks end with the namespaces. */
export class Nomad {
  private constructor(
    private readonly folder: string,
    private readonly pid: number,
    readonly close: () => Promise<void>,
  ) {}

  static async start(): Promise<Nomad> {
    const { path, remove } = await temporaryDirectory();
    await Deno.writeTextFile(`${path}/agent.hcl`, configuration);
    const script = "ip link set lo up && : > isolated && exec nomad agent -dev -config agent.hcl";
    const process = new Deno.Command("unshare", {
      args: ["--net", "--pid", "--mount-proc", "--kill-child", "sh", "-c", script],
      cwd: path,
      env: { TMPDIR: path },
      stdin: "null",
      stdout: "null",
      detached: true,
    }).spawn();
    const close = registerCleanup(async () => {
      process.kill("SIGKILL");
      await process.status;
      await until("Nomad's cgroups are gone", async () => {
        for (const group of nomadGroups()) await removeGroup(group);
        return nomadGroups().length === 0;
      });
      await remove();
    });
    const nomad = new Nomad(path, process.pid, close);
    await until(
      "Nomad is isolated",
      () => Deno.stat(`${path}/isolated`).then(Boolean, () => false),
    );
    const nodes = (): Promise<string> => nomad.command("node", "status").catch(() => "");
    await until("Nomad's node is ready", async () => (await nodes()).includes("ready"), 500);
    return nomad;
  }

  /** Writes a job with one process like those of `sleepersTemplate()`, and returns the file's path. */
  async writeJob(name: string, marks: string): Promise<string> {
    const path = `${this.folder}/${name}.hcl`;
    const lines = [
      `job "${name}" {`,
      'task "sleeper" {',
      'driver = "raw_exec"',
      `env { MARK = "${marks}" }`,
      ...["config {", 'command = "/bin/sh"', `args = ${JSON.stringify(["-c", markAndSleep])}`, "}"],
      "}\n}",
    ];
    await Deno.writeTextFile(path, lines.join("\n"));
    return path;
  }

  command(...args: string[]): Promise<string> {
    const env = { NOMAD_ADDR: "http://127.0.0.1:4646" };
    return must(["nsenter", `--target=${this.pid}`, "--net", "nomad", ...args], { env });
  }
}
