import { say } from "./output.ts";
import type { Session } from "./session.ts";

/** Chosen to avoid a clash with a real service on the host. */
const service = "container-demo";
const example = "examples/hello-container";

/** The programs that the container example requires. */
const programs = ["podman", "busybox"];

/**
 * The container part of the demo: deploys a container next to a process, then deletes both. It is skipped with an
 * explanation if podman, busybox or systemd is missing.
 */
export async function playContainers(session: Session, systemd: string): Promise<void> {
  const lacking = systemd === "none" ? "systemd" : await firstMissing(programs);
  if (lacking !== undefined) {
    return say(`Skipping the container example: it needs ${lacking}, which is not available`);
  }
  say(
    "Run a container next to a process. Its image is built from this machine's busybox, so no\n" +
      "registry is needed",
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
    say(`Skipping the rest of the container example: ${(error as Error).message}`);
  }
  const services = await session.read("service", "list", "-o", "name");
  if (!services.split("\n").includes(service)) return;
  say("Delete the service with its container and image");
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
