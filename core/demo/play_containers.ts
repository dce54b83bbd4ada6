import { say } from "./say.ts";
import type { Session } from "./session.ts";

/** No service of the host itself is likely to have this name. */
const service = "container-demo";
const example = "examples/hello-container";

/** What the example needs on its host. */
const programs = ["podman", "busybox"];

/**
 * Runs a container beside a process, and deletes both again. Where this machine cannot, it says why, and the demo goes on: it
 * needs no podman.
 */
export async function playContainers(session: Session, systemd: string): Promise<void> {
  const lacking = systemd === "none" ? "systemd" : await firstMissing(programs);
  if (lacking !== undefined) {
    return say(`Left out: a container beside a process. It needs ${lacking}, which is not here`);
  }
  say(
    "Run a container beside a process. Its image is made of this machine's busybox: no registry\n" +
      "is asked",
  );
  const folder = `${session.directory}/hello-container`;
  try {
    await session.showCommand("cp", "-r", example, folder);
    await session.showCommand("sh", "examples/shop/make_image.sh", `${folder}/busybox.tar`);
    await session.show("service", "deploy", service, folder, "--timeout", "60s");
    await session.show("connection", "list");
    await session.showCommand("podman", "ps", "--format", "{{.Names}} {{.Ports}}");
    const { url } = await session.ask("service", "output", service);
    await session.fetchPage(url);
  } catch (error) {
    say(`Left out: the rest about the container. ${(error as Error).message}`);
  }
  const services = await session.read("service", "list", "-o", "name");
  if (!services.split("\n").includes(service)) return;
  say("Delete it with its container and the image");
  await session.show("service", "delete", service);
}

async function firstMissing(names: readonly string[]): Promise<string | undefined> {
  for (const name of names) {
    const { success } = await new Deno.Command("sh", { args: ["-c", 'command -v "$0"', name] })
      .output();
    if (!success) return name;
  }
  return undefined;
}
